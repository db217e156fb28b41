/// Builds self-contained pages for a browser.
///
/// `DataPage` puts a page together from JSON data and the script that draws them. `ClusterPage`
/// plays the events of a cluster; for `torture` it also shows the results of the run. `StoryPage`
/// adds a lesson to it, or the harm of a missing rule. `CounterexamplePage` shows why a history is
/// not linearizable. The scripts and styles are in the resources: a folder for each page, and
/// beside the folders the files that all pages share.
///
/// `RecordedPage` reads the events of a page again, so that `raftctl explain` can explain them with
/// the package `explanation`.
///
/// Of raftctl, this package imports only `api`, `node.events` and `linearizability`. The package
/// `explanation` also imports the ids and roles of `raft`.
@NullMarked
package io.raftctl.lab.page;

import org.jspecify.annotations.NullMarked;
