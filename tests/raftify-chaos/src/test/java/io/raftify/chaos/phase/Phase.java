package io.raftify.chaos.phase;

import io.raftify.chaos.phase.Hold.Point;
import io.raftify.chaos.round.Await;
import io.raftify.member.common.FormatLevel;
import io.raftify.node.ClusterChange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;

/** The long phases of a member's life. Each constant brings a member into its phase and holds it there. */
enum Phase {
    SENDING_A_SNAPSHOT {
        @Override
        Held enter(Scene scene) {
            scene.advanceWithoutMember();
            return start(scene.member(), Point.FETCH_SNAPSHOT);
        }
    },
    LOADING_A_SNAPSHOT {
        @Override
        Held enter(Scene scene) {
            scene.advanceWithoutMember();
            return start(scene.member(), Point.RESTORE);
        }
    },
    WRITING_A_SNAPSHOT {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.WRITE_SNAPSHOT, run -> {
                var unused = run.node.snapshot();
            });
        }
    },
    REPLAY {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            scene.member().stop();
            return start(scene.member(), Point.APPLY);
        }
    },
    JOIN {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return start(scene.cluster().addFourth(true), Point.RESTORE);
        }
    },
    PROMOTION {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            PhaseCluster cluster = scene.cluster();
            Host fourth = cluster.addFourth(false);
            fourth.start();
            cluster.await(scene.leader()
                    .node()
                    .change(ClusterChange.addLearner(fourth.name, cluster.address(fourth)), PhaseCluster.BOUND));
            cluster.awaitReady(cluster.hosts());
            Hold hold = cluster.leader().run().hold;
            hold.at(Point.SEND_MEMBERSHIP);
            var unused = scene.third().node().change(ClusterChange.promote(fourth.name), PhaseCluster.BOUND);
            return new Held(fourth, hold);
        }
    },
    REPAIR {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.RESTORE, run -> {
                run.ledger.diverge();
                var unused = run.node.repair(PhaseCluster.BOUND);
            });
        }
    },
    TRUST {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.RESTORE, run -> {
                run.ledger.diverge();
                var unused = scene.leader().node().trust(PhaseCluster.BOUND);
            });
        }
    },
    COMPACTION {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.WRITE_SNAPSHOT, run -> {
                long index = run.node.status().appliedIndex();
                var unused = scene.leader().node().compact(index, PhaseCluster.BOUND);
            });
        }
    },
    BACKUP {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            scene.cluster().snapshot(scene.member());
            return hold(scene.member(), Point.WRITE_BACKUP, run -> {
                var unused = Host.inBackground(() -> backUp(run, new OutputStream() {
                    @Override
                    public void write(int value) {
                        run.hold.pass(Point.WRITE_BACKUP);
                    }
                }));
            });
        }
    },
    RESTORE {
        @Override
        Held enter(Scene scene) throws IOException {
            scene.advance();
            PhaseCluster cluster = scene.cluster();
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            cluster.snapshot(scene.leader());
            backUp(scene.leader().run(), backup);
            for (Host host : cluster.hosts()) {
                host.stop();
                host.loseDisk();
            }
            Host last = cluster.host("n3");
            for (Host host : cluster.hosts()) {
                host.configure(node -> node.restoreIfEmpty("backup", out -> copy(backup, out)));
                host.start(run -> run.hold.at(host.equals(last) ? Point.RESTORE : null));
            }
            cluster.awaitReady(List.of(cluster.host("n1"), cluster.host("n2")));
            return new Held(last, last.run().hold);
        }
    },
    FORMAT_UPGRADE {
        @Override
        void prepare(PhaseCluster cluster) {
            cluster.hosts().forEach(host -> host.start(run -> run.node.limitFormatLevel(FormatLevel.LOWEST)));
            cluster.awaitReady(cluster.hosts());
            cluster.write(cluster.leader(), 1);
            cluster.hosts().forEach(Host::stop);
        }

        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.RAISE_FORMAT_LEVEL, run -> {
                // The request is rejected until the leader has every member's report.
                Await.until(
                        "the upgrade",
                        PhaseCluster.BOUND,
                        () -> scene.leader()
                                .node()
                                .upgradeFormat(PhaseCluster.BOUND)
                                .handle((raised, failure) -> failure == null ? null : failure.toString())
                                .join());
                scene.cluster().write(scene.leader(), 1);
            });
        }
    },
    SHUTDOWN {
        @Override
        Held enter(Scene scene) {
            scene.advance();
            return hold(scene.member(), Point.APPLY, run -> {
                scene.cluster().write(scene.leader(), 1);
                run.hold.awaitReached();
                scene.member().beginShutdown();
            });
        }
    };

    /** A member inside a phase. The hold is the leader's if it is the leader that drives the phase. */
    record Held(Host member, Hold hold) {}

    /** Runs before the members of the scene start. */
    void prepare(PhaseCluster cluster) {}

    abstract Held enter(Scene scene) throws IOException;

    private static Held start(Host member, Point point) {
        member.start(run -> run.hold.at(point));
        return new Held(member, member.run().hold);
    }

    private static Held hold(Host member, Point point, Consumer<Host.Run> begin) {
        Host.Run run = member.run();
        run.hold.at(point);
        begin.accept(run);
        return new Held(member, run.hold);
    }

    private static void backUp(Host.Run run, OutputStream out) {
        try {
            run.node.backUp(out);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void copy(ByteArrayOutputStream backup, OutputStream out) {
        try {
            backup.writeTo(out);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
