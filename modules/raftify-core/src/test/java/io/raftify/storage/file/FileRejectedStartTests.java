package io.raftify.storage.file;

import io.raftify.storage.RejectedStartContract;

class FileRejectedStartTests extends RejectedStartContract {

    @Override
    protected String type() {
        return "file";
    }
}
