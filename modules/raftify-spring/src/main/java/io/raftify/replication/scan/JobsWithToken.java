package io.raftify.replication.scan;

import io.raftify.leadership.LeaderOnlyAdvisor;
import io.raftify.leadership.Leadership;
import io.raftify.leadership.work.LeaderWork.Job;
import io.raftify.leadership.work.LeaderWork.TokenUse;
import io.raftify.replication.StreamedState;
import io.raftify.replication.analysis.Application;
import io.raftify.replication.analysis.CallSearch;
import io.raftify.replication.analysis.ClassFiles;
import io.raftify.replication.support.Declarations;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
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
    static Map<Job, TokenUse> find(
            BeanFactory beanFactory, Collection<Class<?>> beans, Application application, ClassFiles files) {
        if (NativeDetector.inNativeImage()) {
            return Map.of();
        }
        List<Job> jobs = beanFactory.getBeanProvider(LeaderOnlyAdvisor.class).stream()
                .flatMap(advisor -> beans.stream().flatMap(bean -> jobsOf(bean, advisor.getPointcut())))
                .distinct()
                .toList();
        if (jobs.isEmpty()) {
            return Map.of();
        }
        List<Class<?>> owners = jobs.stream().<Class<?>>map(Job::bean).toList();
        List<Method> wanted =
                Stream.concat(Stream.of(TOKEN), jobs.stream().map(Job::method)).toList();
        CallSearch search = new CallSearch(files, application, owners, wanted, StreamedState.class);
        Map<Job, TokenUse> uses = new HashMap<>();
        for (Job job : jobs) {
            try {
                useOf(job, jobs, search).ifPresent(use -> uses.put(job, use));
            } catch (RuntimeException | LinkageError unreadable) {
                log.warn(
                        "The code of the @LeaderOnly method {} cannot be followed: {}. A long query in it can make the leader step aside"
                                + " before the job has its token. If it has such a query, set raftify.election.step-aside-after.",
                        job.method(),
                        unreadable.toString());
            }
        }
        return Collections.unmodifiableMap(uses);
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

    private static Optional<TokenUse> useOf(Job job, List<Job> all, CallSearch search) {
        Predicate<Method> reaches = search.from(job.bean(), job.method());
        if (reaches.test(TOKEN)) {
            return Optional.of(TokenUse.OWN);
        }
        boolean callsJob = all.stream()
                .map(Job::method)
                .filter(method -> !method.getDeclaringClass().isAssignableFrom(job.bean()))
                .anyMatch(reaches);
        return callsJob ? Optional.of(TokenUse.BY_NESTED_JOB) : Optional.empty();
    }
}
