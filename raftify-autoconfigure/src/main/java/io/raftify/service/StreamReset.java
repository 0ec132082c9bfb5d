package io.raftify.service;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;

/**
 * Lets a server reset a stream by sending a marker. Closing a stream frees nothing while the client does not read, and gRPC resets a
 * stream only if a message cannot be serialized.
 */
record StreamReset<T>(MethodDescriptor.Marshaller<T> frames, T marker) implements MethodDescriptor.Marshaller<T> {

    static final String REASON = "A client does not read its stream, which is therefore reset.";

    static <Q, T> MethodDescriptor<Q, T> enable(MethodDescriptor<Q, T> method, T marker) {
        LostClientLogFilter.install();
        return method.toBuilder()
                .setResponseMarshaller(new StreamReset<>(method.getResponseMarshaller(), marker))
                .build();
    }

    @Override
    public InputStream stream(T frame) {
        if (marker.equals(frame)) {
            throw Status.UNAVAILABLE.withDescription(REASON).asRuntimeException();
        }
        return frames.stream(frame);
    }

    @Override
    public T parse(InputStream bytes) {
        return frames.parse(bytes);
    }
}
