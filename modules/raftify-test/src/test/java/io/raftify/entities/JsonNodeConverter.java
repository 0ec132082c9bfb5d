package io.raftify.entities;

import io.raftify.convert.ValueConverter;
import org.jspecify.annotations.NullMarked;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@NullMarked
class JsonNodeConverter implements ValueConverter<JsonNode, String> {

    @Override
    public String toStored(JsonNode node) {
        return node.toString();
    }

    @Override
    public JsonNode fromStored(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
