// ---- The address of the page, which links to a moment, an event and a chosen element ----

const address = new URLSearchParams();

/** Reads the address, and returns what it links to. `at` is null if it names no moment. */
function readAddress() {
  for (const name of [...address.keys()]) address.delete(name);
  // A mail program may take the sign after a link for a part of it.
  for (const [name, value] of new URLSearchParams(location.hash.slice(1))) address.set(name, value.replace(/[^\w-]+$/, ''));
  // 1.000001 * 1e6 is a little less than 1000001.
  return {...Object.fromEntries(address), at: address.has('t') ? Math.round(address.get('t') * 1e6) || 0 : null};
}

/** The link with which the page was opened. */
const opening = readAddress();

const setInAddress = (name, value) => (value ? address.set(name, value) : address.delete(name));

/** After a reload, `history.state` tells this address from a link. */
const writeAddress = () => history.replaceState({isOwn: true}, '', '#' + address);

/** Soon writes the present view into the address. It names the event too, because several events may have one time. */
function updateAddress() {
  clearTimeout(updateAddress.soon);
  updateAddress.soon = setTimeout(() => {
    setInAddress('t', !player.follows && ((run.origin + player.time) / 1e6).toFixed(6));
    setInAddress('event', player.shown?.at === player.time && eventName(player.shown));
    setInAddress('on', chosen);
    writeAddress();
  }, 200);
}

/** A short name for an event, which is the same in all pages. */
const eventName = ({text}) => [...text].reduce((sum, sign) => (sum * 31 + sign.codePointAt()) % 2 ** 32, 0).toString(36);

/** The times of an event in two pages of a running cluster differ by less than this. */
const MOVED = 3e6;

/** Goes to the event that a link names, or else to its moment. */
function goTo({at, event}) {
  const time = at - run.origin,
    distance = moment => Math.abs(moment.at - time);
  const [shown] = run.moments
    .filter(each => distance(each) < MOVED && eventName(each) === event)
    .sort((a, b) => distance(a) - distance(b));
  jump(shown?.at ?? time, {shown});
}

/** The page of a running cluster goes to the moment once it has the events. */
function follow(link) {
  chosen = link.on ?? null;
  if (link.at === null) return;
  if (source.live) source.link = {...link, at: Math.min(link.at, Date.now() * 1000)};
  else goTo(link);
}

// Another link in the same tab. A running cluster's page would lose events by loading again.
addEventListener('hashchange', () => {
  clearTimeout(updateAddress.soon);
  if (source.live) follow(readAddress());
  else location.reload();
});
