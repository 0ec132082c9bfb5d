package io.raftify.compatibility;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.raftify.client.wire.CallRequest;
import java.util.Set;

/** Methods and messages of the gRPC service for remote clients. */
final class GrpcFacts {

    private GrpcFacts() {}

    static void collect(Set<String> facts) {
        FileDescriptor file = CallRequest.getDescriptor().getFile();
        file.getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> facts.add("grpc " + method.getFullName() + " takes "
                        + (method.isClientStreaming() ? "stream " : "")
                        + method.getInputType().getName() + " returns " + (method.isServerStreaming() ? "stream " : "")
                        + method.getOutputType().getName()));
        file.getMessageTypes().forEach(each -> message(each, facts));
        file.getEnumTypes().forEach(each -> enumeration(each, facts));
    }

    private static void message(Descriptor message, Set<String> facts) {
        message.getFields()
                .forEach(field -> facts.add("grpc " + field.getFullName() + " = " + field.getNumber() + " is "
                        + (field.isRepeated() ? "repeated " : "") + (field.hasPresence() ? "optional " : "")
                        + (field.toProto().hasTypeName()
                                ? field.toProto().getTypeName()
                                : field.getType().name())));
        message.getNestedTypes().forEach(each -> message(each, facts));
        message.getEnumTypes().forEach(each -> enumeration(each, facts));
    }

    private static void enumeration(EnumDescriptor type, Set<String> facts) {
        type.getValues().forEach(value -> facts.add("grpc " + value.getFullName() + " = " + value.getNumber()));
    }
}
