/**
 * Predicts what a write request would change, for {@code --dry-run} and for confirmations. Start
 * with {@link org.pdtoolkit.ctl.preview.ChangePreview}.
 */
package org.pdtoolkit.ctl.preview;
