package io.raftify.leadership.work;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * One run of work that only the leader starts: a call of a {@code @LeaderOnly} method, or an attempt of an effect. It belongs to the
 * thread that has begun it, and any thread may read it.
 */
public final class LeaderWork implements AutoCloseable {

    /** A {@code @LeaderOnly} method, as the class of its bean implements it. */
    public record Job(Class<?> bean, Method method) {

        /** Takes any declaration of the method, and also the class of a proxy that extends the bean. */
        public static Job of(Class<?> beanClass, Method called) {
            Class<?> bean = ClassUtils.getUserClass(beanClass);
            return new Job(bean, AopUtils.getMostSpecificMethod(called, bean));
        }
    }

    /** How the code of a job can come to need its member's leadership after it has begun. */
    public enum TokenUse {
        /** It can call {@code Leadership.token()}. */
        OWN,
        /** It can only call a {@code @LeaderOnly} method of another bean, whose proxy asks for the token. */
        BY_NESTED_JOB
    }

    private static final ThreadLocal<@Nullable LeaderWork> CURRENT = new ThreadLocal<>();

    /** The work that has called this one. */
    private final @Nullable LeaderWork caller = CURRENT.get();

    private final @Nullable Job job;
    private final @Nullable String effect;
    private final @Nullable Duration period;
    private volatile boolean askedForToken;
    private volatile boolean calledJob;

    private LeaderWork(@Nullable Job job, @Nullable String effect, @Nullable Duration period) {
        this.job = job;
        this.effect = effect;
        this.period = period;
    }

    /**
     * Begins a call of a job on the current thread.
     *
     * @param period the time since the previous call of the job on this member; null if there was none
     */
    public static LeaderWork beginJob(Job job, @Nullable Duration period) {
        for (LeaderWork work = CURRENT.get(); work != null; work = work.caller) {
            work.calledJob = true;
        }
        return begin(new LeaderWork(job, null, period));
    }

    /** Every leader runs an effect that is not recorded as done. */
    public static LeaderWork beginEffect(String task) {
        return begin(new LeaderWork(null, task, Duration.ZERO));
    }

    private static LeaderWork begin(LeaderWork work) {
        CURRENT.set(work);
        return work;
    }

    /** The innermost work of the current thread; null if there is none. */
    public static @Nullable LeaderWork current() {
        return CURRENT.get();
    }

    /** The code of the current thread asks for its fencing token. */
    public static void tokenRequested() {
        for (LeaderWork work = CURRENT.get(); work != null; work = work.caller) {
            work.askedForToken = true;
        }
    }

    /** Runs a check that may ask for the token, without counting that as a request of the current work. */
    public static boolean checkOutside(BooleanSupplier check) {
        LeaderWork work = CURRENT.get();
        CURRENT.remove();
        try {
            return check.getAsBoolean();
        } finally {
            restore(work);
        }
    }

    /** The work that a scheduler or another caller has started, which is this one unless it is nested. */
    public LeaderWork outermost() {
        return caller == null ? this : caller.outermost();
    }

    /** Whether this work or one of its callers is among those jobs, and has not asked for its token yet. */
    public boolean awaitsToken(Map<Job, TokenUse> jobsWithToken) {
        TokenUse use = job == null ? null : jobsWithToken.get(job);
        boolean awaits = (use == TokenUse.OWN && !askedForToken) || (use == TokenUse.BY_NESTED_JOB && !calledJob);
        return awaits || (caller != null && caller.awaitsToken(jobsWithToken));
    }

    /** Whether any leader is likely to start this work within that time. */
    public boolean repeatsWithin(Duration time) {
        return period != null && period.compareTo(time) <= 0;
    }

    public boolean isEffect() {
        return job == null;
    }

    /** For a message, such as {@code the effect 'upload'}. */
    public String describe() {
        return job == null
                ? "the effect '" + effect + "'"
                : "the @LeaderOnly method " + job.bean().getSimpleName() + "."
                        + job.method().getName() + "()";
    }

    /** To be called by the thread that has begun the work. */
    @Override
    public void close() {
        restore(caller);
    }

    private static void restore(@Nullable LeaderWork work) {
        if (work == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(work);
        }
    }
}
