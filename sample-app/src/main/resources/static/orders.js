// Holds, buys and returns seats, and retries safely:
//
// 1. Store a request before sending it, so that a reload or a closed tab cannot lose it.
// 2. Send the same request with the same order id until an answer settles it. The order id is the idempotency key.
// 3. Once an attempt may have been applied, only an answer of the command itself settles the request. A 503 says only that
//    this attempt did not run.
//
// The retries have no deadline, because the box office remembers an order id for as long as the order has its seat. A retry of
// a hold that has expired only holds the seat for another minute. A key of @IdempotencyKey does expire: with one, store the time
// of the first attempt too, stop before the key's minimum retention ends, and find out the outcome with a query.

const TIMEOUT_MILLIS = 15000, RETRY_MILLIS = 1000, PREFIX = 'order/';

// ---- storage -----------------------------------------------------------------------------------------------------
// Each seat has its own entry, which is read again before each change, so tabs do not overwrite each other's orders.
//
//   show, seat
//   id        the order id; whoever has it can return the seat
//   until     the deadline of the hold, which identifies the hold as ours
//   ticket    identifies the sale as ours
//   request   the latest request:
//     action    'hold', 'buy' or 'return'
//     buyer     stored because a retry must have the same arguments
//     doubts    how many attempts may have been applied
//     state     open: 'new', 'delayed' (no attempt has run) or 'unknown'; settled: 'done' or 'refused'
//     reason    why it was refused

const keyOf = ({ show, seat }) => `${PREFIX}${show}/${seat}`;
const load = key => JSON.parse(localStorage.getItem(key));

export const orderFor = (show, seat) => load(keyOf({ show, seat }));
export const isOpen = order => ['new', 'delayed', 'unknown'].includes(order?.request?.state);

let onChange;

function save(order) {
  localStorage.setItem(keyOf(order), JSON.stringify(order));
  onChange(order);
}

const withRequest = (order, changes) => ({ ...order, request: { ...order.request, ...changes } });
const newOrderId = () => Array.from(crypto.getRandomValues(new Uint8Array(12)), b => b.toString(16).padStart(2, '0')).join('');

// ---- requests ----------------------------------------------------------------------------------------------------
/** Resumes the open orders, and from now on tells the listener of each order that changes in any tab. */
export function watchOrders(listener) {
  onChange = listener;
  addEventListener('storage', ({ key }) => {
    const order = key?.startsWith(PREFIX) && load(key);
    if (!order) return;
    onChange(order);
    if (isOpen(order)) setTimeout(settle, RETRY_MILLIS, key);   // the other tab may close before it has an answer
  });
  for (const key of Object.keys(localStorage)) {
    if (key.startsWith(PREFIX) && isOpen(load(key))) {
      onChange(load(key));
      settle(key);
    }
  }
}

/** Starts a request, unless the seat has an open one. */
export function ask(action, show, seat, buyer) {
  // A stored order keeps its id, because it may have the seat although the page does not show that yet.
  const order = orderFor(show, seat) ?? { show, seat, id: newOrderId() };
  if (isOpen(order)) return;
  save({ ...order, request: { action, buyer, doubts: 0, state: 'new' } });
  settle(keyOf(order));
}

const settling = new Set();
const pause = millis => new Promise(done => setTimeout(done, millis));

// One attempt at a time in all tabs. Otherwise one tab's retry of a purchase could arrive after another tab has returned the
// seat, and buy it again. Browsers offer locks only on HTTPS and localhost.
const inTurn = task => navigator.locks ? navigator.locks.request('orders', task) : task();

async function settle(key) {
  if (settling.has(key)) return;
  settling.add(key);
  try {
    while (isOpen(load(key))) await pause(await inTurn(() => attempt(key)));
  } finally {
    settling.delete(key);
  }
}

/** Sends the open request once, and returns the milliseconds to wait before the next attempt. */
async function attempt(key) {
  const sent = load(key);
  if (!isOpen(sent)) return 0;
  // Counted before it is sent, because the page may be gone before the answer arrives.
  save(withRequest(sent, { doubts: sent.request.doubts + 1 }));
  const answer = await send(sent);

  const order = load(key);
  const settledElsewhere = !isOpen(order) || order.id !== sent.id || order.request.action !== sent.request.action;
  if (settledElsewhere) return 0;
  const next = afterAnswer(order, answer);
  save(next);
  return isOpen(next) ? answer.retryMillis ?? RETRY_MILLIS : 0;
}

/** Returns the answer. After a timeout or a lost connection, it has no status. */
async function send({ show, seat, id, request: { action, buyer } }) {
  const post = body => ({ method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  const [path, options] = {
    hold: [`/shows/${show}/holds/${seat}`, post({ orderId: id })],
    buy: [`/shows/${show}/seats/${seat}`, post({ orderId: id, buyer })],
    return: [`/shows/${show}/seats/${seat}?orderId=${id}`, { method: 'DELETE' }],
  }[action];
  try {
    const response = await fetch(path, { ...options, signal: AbortSignal.timeout(TIMEOUT_MILLIS) });
    // A success needs its whole body. An error may come from a proxy, without JSON.
    const body = response.status === 201 ? await response.json() : await response.json().catch(() => ({}));
    const seconds = Number(response.headers.get('Retry-After'));
    return { status: response.status, body, retryMillis: seconds > 0 ? 1000 * seconds : undefined };
  } catch {
    return {};
  }
}

// ---- what an answer means ----------------------------------------------------------------------------------------
function afterAnswer(order, { status, body }) {
  // The command ran. It knows the order id, so its answer covers the earlier attempts too.
  if (status === 201 || status === 204) return done(order, body);
  if (status === 409) {
    // If a return finds the seat sold to another order, an earlier attempt has returned it.
    return order.request.action === 'return' ? done(order) : withRequest(order, { state: 'refused', reason: body.detail });
  }

  // Only 503 and 4xx say that this attempt did not run. It may have run after 504, another 5xx, or no answer.
  const didNotRun = status === 503 || (status >= 400 && status < 500);
  const doubts = order.request.doubts - (didNotRun ? 1 : 0);
  if (doubts > 0) return withRequest(order, { doubts, state: 'unknown' });

  // No attempt has run.
  if (status === 503) return withRequest(order, { doubts, state: 'delayed' });
  return withRequest(order, { doubts, state: 'refused', reason: body.detail ?? `The server answered ${status}.` });
}

function done(order, result) {
  const { show, seat, id, until, request } = withRequest(order, { state: 'done' });
  switch (request.action) {
    case 'hold': return { show, seat, id, request, until: result.until };
    case 'buy': return { show, seat, id, request, until, ticket: result.ticket };
    // The next purchase is a new decision and gets a new id, so that a late attempt of this return cannot undo it.
    case 'return': return { show, seat, id: newOrderId(), request };
  }
}
