// ---- The page of a run without a rule. The data have `harm`, its run in `events`, and the other run in `withRule`. ----

// The comments of a script describe the run with the rule.
document.querySelector('header .row').after(showHarm(document.body, data.withRule, unsaid(data.events)));
if (opening.rule) keys.r();
follow(opening);
