/// Private files, their atomic replacement, and their errors in words. It imports only `api` and
/// `system`.
@NullMarked
package io.raftctl.api.file;

import org.jspecify.annotations.NullMarked;
