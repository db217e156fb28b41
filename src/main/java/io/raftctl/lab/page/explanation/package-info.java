/// Explains the events and the state of a cluster in sentences, with the rule behind each.
///
/// ```
///   Event --> ExplainedRun --> Moment      a sentence for each event that needs one
///                  |
///                  +--> ClusterSummary --> AboutCluster, AboutNode, AboutEntry
/// ```
///
/// The texts are in the resource `cluster/texts.json`. The page's script reads the same file and
/// makes the same choices (`sentences.js`, `card.js`); a test compares both. So a change here needs
/// the same change there. Read [io.raftctl.lab.page.explanation.Texts] first.
@NullMarked
package io.raftctl.lab.page.explanation;

import org.jspecify.annotations.NullMarked;
