package io.raftify.actuate;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Map;
import java.util.Set;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers a request with the parameter {@code json=standard} independently of the application's Jackson settings. The CLI and the
 * console use it. Other requests keep those settings, because scripts rely on them. Internal to raftify.
 */
public final class StandardJson implements OperationInvokerAdvisor {

    private static final Set<String> ENDPOINTS = Set.of("raft", "raftbackups", "raftkeys", "raftlocks", "rafttimers");

    /** With a JSON type, a message converter of the application could serialize the bytes again. */
    private static final MimeType TYPE = MimeTypeUtils.TEXT_PLAIN;

    private final JsonMapper withNulls =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    /** Writes an {@link OperationResponseBody} as Spring Boot does by default. */
    private final JsonMapper withoutNulls = JsonMapper.builder()
            .changeDefaultPropertyInclusion(inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    private final ObjectProvider<JsonMapper> applicationMapper;

    public StandardJson(ObjectProvider<JsonMapper> applicationMapper) {
        this.applicationMapper = applicationMapper;
    }

    @Override
    public OperationInvoker apply(
            EndpointId id, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!ENDPOINTS.contains(id.toLowerCaseString())) {
            return invoker;
        }
        return request -> "standard".equals(request.getArguments().get("json"))
                ? answer(type, invoker, request)
                : invoker.invoke(request);
    }

    private WebEndpointResponse<Resource> answer(
            OperationType type, OperationInvoker invoker, InvocationContext request) {
        WebEndpointResponse<?> response = invoke(invoker, request);
        Object body = response.getBody();
        JsonNode json = (body instanceof OperationResponseBody ? withoutNulls : withNulls).valueToTree(body);
        if (type == OperationType.WRITE && body instanceof Record && !(body instanceof OperationResponseBody)) {
            // Scripts read the application's field names from commands such as 'raftify snapshot --json'.
            applicationMapper.ifUnique(mapper -> addRenamedFields(json, body, mapper));
        }
        return new WebEndpointResponse<>(
                new ByteArrayResource(withNulls.writeValueAsBytes(json)), response.getStatus(), TYPE);
    }

    private static WebEndpointResponse<?> invoke(OperationInvoker invoker, InvocationContext request) {
        try {
            Object result = invoker.invoke(request);
            return result instanceof WebEndpointResponse<?> response ? response : new WebEndpointResponse<>(result);
        } catch (InvalidEndpointRequestException invalid) {
            return new WebEndpointResponse<>(
                    Map.of("detail", invalid.getReason()), WebEndpointResponse.STATUS_BAD_REQUEST);
        }
    }

    private void addRenamedFields(JsonNode json, Object body, JsonMapper mapper) {
        try {
            addMissing(json, withNulls.readTree(mapper.writeValueAsString(body)));
        } catch (JacksonException unusable) {
            LoggerFactory.getLogger(StandardJson.class)
                    .debug("The application's mapper produces no JSON for this answer", unusable);
        }
    }

    private static void addMissing(JsonNode target, JsonNode source) {
        if (target instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> field : source.properties()) {
                JsonNode present = object.putIfAbsent(field.getKey(), field.getValue());
                if (present != null) {
                    addMissing(present, field.getValue());
                }
            }
        } else {
            for (int i = 0; i < target.size(); i++) {
                addMissing(target.path(i), source.path(i));
            }
        }
    }
}
