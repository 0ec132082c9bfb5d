package io.raftify.entities;

import io.raftify.annotation.IdempotencyKey;
import io.raftify.annotation.ReplicatedCommand;
import io.raftify.annotation.ReplicatedQuery;
import io.raftify.annotation.ReplicatedState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Component;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@NullMarked
@SpringBootApplication
class FolderApplication {

    static class Folder {
        final @Nullable Folder parent;
        final JsonNode settings;
        final Set<Folder> children = new LinkedHashSet<>();

        Folder(@Nullable Folder parent, int size) {
            this.parent = parent;
            this.settings = JsonMapper.shared().createObjectNode().put("size", size);
            if (parent != null) {
                parent.children.add(this);
            }
        }
    }

    @Component
    static class Folders {
        @ReplicatedState
        private final List<Folder> all = new ArrayList<>();

        @ReplicatedCommand("folders.save")
        public Folder save(@IdempotencyKey String key, Folder folder) {
            all.add(folder);
            return folder;
        }

        @ReplicatedQuery
        public List<Folder> all() {
            return all;
        }
    }
}
