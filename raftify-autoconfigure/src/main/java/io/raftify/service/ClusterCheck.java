package io.raftify.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftify.client.Protocol;
import io.raftify.client.wire.ClientInfo;
import io.raftify.client.wire.MemberInfo;
import java.util.Objects;

/** Adds this member's report to the responses of Java clients, and rejects their requests for another cluster. */
record ClusterCheck(MemberReports reports) implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ClientInfo client = headers.get(Protocol.CLIENT);
        MemberInfo member = client == null ? null : reports.current();
        if (client == null || member == null) {
            return next.startCall(call, headers);
        }

        ServerCall<Q, A> reporting = new Reporting<>(call, reports);
        if (!matches(client.getClusterName(), member.getClusterName())
                || !matches(client.getClusterId(), member.getClusterId())) {
            reporting.close(
                    Status.ABORTED.withDescription("The member belongs to another cluster than the client."),
                    new Metadata());
        } else if (client.getPing()) {
            reporting.close(Status.ABORTED.withDescription("The request was a ping."), new Metadata());
        } else {
            return next.startCall(reporting, headers);
        }
        return new ServerCall.Listener<>() {};
    }

    private static boolean matches(String expected, String actual) {
        return expected.isEmpty() || expected.equals(actual);
    }

    private static final class Reporting<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final MemberReports reports;
        private volatile boolean reported;

        Reporting(ServerCall<Q, A> call, MemberReports reports) {
            super(call);
            this.reports = reports;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            report(headers, true);
            super.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            // The description of a status may take most of the 8 KiB of the trailers.
            report(trailers, false);
            super.close(status, trailers);
        }

        private void report(Metadata into, boolean withMembers) {
            if (!reported) {
                reported = true;
                MemberInfo report = Objects.requireNonNull(reports.current());
                into.put(
                        Protocol.MEMBER,
                        withMembers ? report : report.toBuilder().clearMembers().build());
            }
        }
    }
}
