# Turns the values that .ci/compare has recorded into its table. $tree is the side of the working tree.
def median: sort | (.[(length - 1) / 2 | floor] + .[length / 2 | floor]) / 2;
def of_tree: map(select(.side == $tree).value) | median;
def of_commit: map(select(.side != $tree).value) | median;
def decimals: . * 100 | round / 100;

"| | working tree | \($commit) | ratio | range of the rounds | |",
"|---|---|---|---|---|---|",
(group_by(.figure)[]
  | (group_by(.round) | map(of_tree / of_commit)) as $ratios
  | (if .[0].better == "more" then $ratios | map(1 / .) else $ratios end) as $costs
  | [.[0].figure, (of_tree, of_commit | round), ($ratios | median | decimals),
     "\($ratios | min | decimals) to \($ratios | max | decimals)",
     if ($costs | median) > 1.1 and ($costs | min) > 1.05 then "worse" else "ok" end]
  | "| \(map(tostring) | join(" | ")) |")
