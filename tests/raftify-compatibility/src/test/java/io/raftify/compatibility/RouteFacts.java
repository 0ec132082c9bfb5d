package io.raftify.compatibility;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.AbstractDiscoveredOperation;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.reflect.OperationMethod;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The actuator routes of a running member: their declared parameters and results, and their actual responses. */
final class RouteFacts {

    private RouteFacts() {}

    static void collect(ApplicationContext context, Set<String> facts) throws IOException, InterruptedException {
        context.getBean(WebEndpointsSupplier.class).getEndpoints().stream()
                .filter(endpoint -> endpoint.getRootPath().startsWith("raft"))
                .flatMap(endpoint -> endpoint.getOperations().stream())
                .forEach(operation -> declaration(operation, facts));

        Http http = new Http(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> http.send("GET", "/actuator/health/readiness").statusCode() == 200);
        for (String path :
                List.of("raft", "raft/log", "health/raft", "raftbackup", "raftkeys", "raftlocks", "rafttimers")) {
            response(http, "GET", "/actuator/" + path, facts);
        }
        for (String action : List.of("snapshot", "transfer")) {
            response(http, "POST", "/actuator/raft/" + action, facts);
        }
    }

    private static void declaration(WebOperation operation, Set<String> facts) {
        String subject = "route " + operation.getRequestPredicate().getHttpMethod() + " /actuator/"
                + operation.getRequestPredicate().getPath();
        OperationMethod method = ((AbstractDiscoveredOperation) operation).getOperationMethod();
        List<OperationParameter> parameters = method.getParameters().stream()
                .filter(each -> each.getType() != SecurityContext.class)
                .toList();
        facts.add(subject + " requires "
                + parameters.stream()
                        .filter(OperationParameter::isMandatory)
                        .map(OperationParameter::getName)
                        .sorted()
                        .toList());
        parameters.forEach(
                each -> type(subject + " takes " + each.getName(), ResolvableType.forClass(each.getType()), facts));
        type(subject + " declares $", ResolvableType.forMethodReturnType(method.getMethod()), facts);
    }

    /** Covers the fields that are null or empty on a single healthy member. */
    private static void type(String subject, ResolvableType type, Set<String> facts) {
        Class<?> raw = type.toClass();
        if (raw.isRecord()) {
            for (RecordComponent field : raw.getRecordComponents()) {
                boolean unwrapped = field.getAccessor().isAnnotationPresent(JsonUnwrapped.class);
                type(
                        unwrapped ? subject : subject + "." + field.getName(),
                        ResolvableType.forType(field.getGenericType()),
                        facts);
            }
        } else if (raw.isEnum()) {
            Stream.of(raw.getEnumConstants()).forEach(value -> facts.add(subject + " = " + value));
        } else if (raw == List.class) {
            type(subject + "[]", type.getGeneric(0), facts);
        } else {
            facts.add(subject + " as " + raw.getSimpleName());
        }
    }

    private static void response(Http http, String method, String path, Set<String> facts)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(method, path);
        String contentType = response.headers().firstValue("Content-Type").orElse("");
        String subject = "route " + method + " " + path;
        facts.add(subject + " responds " + response.statusCode() + " " + contentType);
        if (contentType.contains("json")) {
            json(subject + " returns $", JsonMapper.shared().readTree(response.body()), facts);
        }
    }

    private static void json(String subject, JsonNode value, Set<String> facts) {
        if (value.isObject()) {
            value.forEachEntry((name, field) -> json(subject + "." + name, field, facts));
        } else {
            facts.add(subject + " as " + value.getNodeType());
            value.forEach(element -> json(subject + "[]", element, facts));
        }
    }
}
