/** Holds what Balsa's own programs share: exit statuses, amounts and logging. No API: any part may change. */
@NullMarked
package io.balsa.node.shared;

import org.jspecify.annotations.NullMarked;
