// ---- The page of a run without a rule. The data have `harm`, its run in `events`, and the other run in `withRule`. ----

const linksToRule = address.has('rule');
document.querySelector('header .row').after(showHarm(document.body, data.withRule, data.events));
if (linksToRule) keys.r();
if (address.has('t')) jump(linkedAt);
