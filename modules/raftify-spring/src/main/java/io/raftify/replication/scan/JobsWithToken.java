package io.raftify.replication.scan;

import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.leadership.Leadership;
import io.raftify.leadership.work.LeaderWork.Job;
import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.CallSearch;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Pointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/** Finds the {@code @LeaderOnly} methods whose code can reach {@link Leadership#token()}. A former leader would skip their work. */
final class JobsWithToken {

    private static final Logger log = LoggerFactory.getLogger(JobsWithToken.class);

    private static final Method TOKEN = ClassUtils.getMethod(Leadership.class, "token");

    private JobsWithToken() {}

    /** @param beans the classes of all beans */
    static Set<Job> find(
            BeanFactory beanFactory, Collection<Class<?>> beans, Application application, ClassFiles files) {
        if (NativeDetector.inNativeImage()) {
            return Set.of();
        }
        List<Job> jobs = beanFactory.getBeanProvider(LeaderOnlyAdvisor.class).stream()
                .flatMap(advisor -> beans.stream().flatMap(bean -> jobsOf(bean, advisor.getPointcut())))
                .distinct()
                .toList();
        if (jobs.isEmpty()) {
            return Set.of();
        }
        List<Class<?>> owners = jobs.stream().<Class<?>>map(Job::bean).toList();
        CallSearch search = new CallSearch(files, application, owners, StreamedState.class);
        return jobs.stream().filter(job -> reachesToken(job, jobs, search)).collect(Collectors.toSet());
    }

    private static Stream<Job> jobsOf(Class<?> bean, Pointcut leaderOnly) {
        try {
            if (!leaderOnly.getClassFilter().matches(bean)) {
                return Stream.empty();
            }
        } catch (NoClassDefFoundError optionalDependency) {
            // Spring cannot create a proxy for such a class.
            return Stream.empty();
        }
        return Declarations.levels(bean).stream()
                .flatMap(level -> Declarations.methods(level).stream())
                .filter(method -> leaderOnly.getMethodMatcher().matches(method, bean))
                .map(method -> Job.of(bean, method));
    }

    /** The proxy of another bean asks for the token too, before it runs a {@code @LeaderOnly} method of that bean. */
    private static boolean reachesToken(Job job, List<Job> all, CallSearch search) {
        Stream<Method> ofOtherBeans = all.stream()
                .map(Job::method)
                .filter(method -> !method.getDeclaringClass().isAssignableFrom(job.bean()));
        List<Method> wanted = Stream.concat(Stream.of(TOKEN), ofOtherBeans).toList();
        try {
            return search.leadsTo(job.bean(), job.method(), wanted);
        } catch (RuntimeException | LinkageError unreadable) {
            log.debug("The code of {} cannot be read, so it counts as needing no token", job.method(), unreadable);
            return false;
        }
    }
}
