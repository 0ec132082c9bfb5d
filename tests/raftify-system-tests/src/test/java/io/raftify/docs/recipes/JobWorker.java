package io.raftify.docs.recipes;

import io.raftify.annotation.Attempt;
import io.raftify.annotation.LeaderEffect;
import io.raftify.docs.recipes.Jobs.Job;
import io.raftify.docs.recipes.Jobs.Status;
import java.io.IOException;

class JobWorker {

    private final Jobs jobs;
    private final Printer printer;

    JobWorker(Jobs jobs, Printer printer) {
        this.jobs = jobs;
        this.printer = printer;
    }

    @LeaderEffect(value = "jobs.run", concurrency = "4", timeout = "5m")
    void run(String id, Attempt attempt) throws IOException {
        Job job = jobs.find(id);
        if (job == null || job.status() != Status.OPEN) {
            return; // An earlier attempt has finished it.
        }
        if (attempt.number() > 3) {
            jobs.finish(id, Status.FAILED, null);
            return;
        }
        printer.print(job.input(), attempt.id());
        jobs.finish(id, Status.DONE, null);
    }
}
