'use strict';

const POLL_MILLIS = 2000;
const TABLE_POLL_MILLIS = 5000;
const TIMEOUT_MILLIS = 8000;
const OVERDUE_MILLIS = 60000;
const SEVERITIES = ['CRITICAL', 'WARNING', 'PLANNED', 'NOTE'];
const MAX_ROWS = 20;
const NONE = '–';

const byId = id => document.getElementById(id);
let paused = false;
let timerFindings = [];

// Strings become text nodes. Nothing here parses HTML, and the page's security policy forbids it.
function element(tag, className, ...children) {
  const node = document.createElement(tag);
  node.className = className;
  node.append(...children.filter(child => child != null));
  return node;
}

function shape(tag, attributes, ...children) {
  const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.append(...children);
  return node;
}

// Keeps unchanged content, and with it the reader's selection.
function show(id, ...children) {
  const target = byId(id);
  const next = target.cloneNode(false);
  next.append(...children.filter(child => child != null));
  if (!next.isEqualNode(target)) target.replaceChildren(...next.childNodes);
}

const note = text => element('p', 'soft', text);
const tag = (tone, text) => element('span', `tag ${tone}`, text);
const withCode = text => text.split('`').map((part, i) => i % 2 === 1 ? element('code', '', part) : part);
const facts = rows => element('dl', '', ...rows.flatMap(([name, value, tone]) => [element('dt', tone ?? '', name), element('dd', '', value)]));

function table(headings, rows, whenEmpty) {
  if (rows.length === 0) return note(whenEmpty);
  const row = (cell, values) => element('tr', '', ...values.map(value => element(cell, '', value ?? NONE)));
  return element('table', '', element('thead', '', row('th', headings)), element('tbody', '', ...rows.map(values => row('td', values))));
}

// Formatting

const whole = value => value == null ? NONE : value.toLocaleString('en');
const rounded = value => value.toLocaleString('en', {maximumSignificantDigits: 3});
const counted = (count, one, many) => count == null ? NONE : `${whole(count)} ${count === 1 ? one : many}`;

function scaled(value, units) {
  const [size, unit] = units.findLast(([each]) => value >= each) ?? units[0];
  return `${rounded(value / size)} ${unit}`;
}

const bytes = value => scaled(value, [[1, 'B'], [1e3, 'kB'], [1e6, 'MB'], [1e9, 'GB']]);
const duration = millis => scaled(millis, [[1e-3, 'µs'], [1, 'ms'], [1e3, 's'], [6e4, 'min'], [36e5, 'h'], [864e5, 'd']]);

function moment(time) {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return String(time);
  return date.toDateString() === new Date().toDateString() ? date.toLocaleTimeString() : date.toLocaleString();
}

// Findings and members

function showVerdict(tone, text) {
  byId('verdict').className = `tag solid ${tone}`;
  show('verdict', text);
  document.title = `${text} · ${byId('cluster').textContent}`;
}

// The heading of a section of the troubleshooting guide, as a link if the guide's address is known.
function guideSection(heading, guide) {
  if (!guide) return heading;
  const hash = heading.toLowerCase().replace(/[^a-z0-9 _-]/g, '').replaceAll(' ', '-');
  return Object.assign(element('a', '', heading), {href: guide, hash, target: '_blank', rel: 'noreferrer'});
}

function findingCard({severity, title, detail, action, runbook}, guide) {
  return element('div', `card finding ${severity.toLowerCase()}`,
    element('h3', '', title, runbook && element('small', '', 'Troubleshooting guide: ', guideSection(runbook, guide))),
    element('p', '', detail),
    action && element('p', '', element('strong', '', 'What to do: '), ...withCode(action)));
}

function showFindings({findings: ofMember, failuresTolerated, links}) {
  const findings = [...ofMember, ...timerFindings].sort((one, other) => SEVERITIES.indexOf(one.severity) - SEVERITIES.indexOf(other.severity));
  const verdicts = {CRITICAL: ['critical', 'Critical'], WARNING: ['warning', 'Degraded'], PLANNED: ['planned', 'Updating']};
  const [tone, text] = verdicts[findings[0]?.severity] ?? ['good', 'Healthy'];
  showVerdict(tone, text);
  const healthy = {
    severity: 'good',
    title: 'No problems found',
    detail: `All members are reachable, and the cluster tolerates ${counted(failuresTolerated, 'failure', 'failures')}.`,
  };
  show('findings', ...(findings.length > 0 ? findings : [healthy]).map(each => findingCard(each, links.troubleshooting)));
}

function build(id, {builds, deciding, standbys, waitingFor}) {
  const part = standbys.includes(id) ? ' (stands by)' : waitingFor && builds[id] === deciding ? ' (decides)' : '';
  return (builds[id] ?? 'Unknown') + part;
}

function memberCard(member, data) {
  const self = member.id === data.self;
  const up = self ? data.ready : member.available;
  const tone = up ? data.findings.find(each => each.member === member.id)?.severity.toLowerCase() ?? 'good' : 'critical';
  const [whenUp, whenDown] = self ? ['Ready', 'Not ready'] : ['Connected', member.role === 'FAILED' ? 'Failed' : 'Unreachable'];
  const role = member.available && member.role
    ? tag(member.role === 'LEADER' ? 'solid blue' : 'plain', member.role[0] + member.role.slice(1).toLowerCase())
    : null;
  const silence = member.silenceMillis;
  const contact = silence == null ? 'never' : up && silence < 2000 ? 'just now' : `${duration(Math.ceil(silence / 1000) * 1000)} ago`;
  return element('div', `card member ${tone}`,
    element('h3', '', member.id, role, tag(tone, up ? whenUp : whenDown), self ? element('small', '', 'this member') : null),
    facts([
      ['Build', build(member.id, data.deployment)],
      ['Term', whole(member.term)],
      ['Applied', whole(member.applied)],
      [self ? 'Lag' : 'Lag of last report', counted(member.lag, 'entry', 'entries')],
      ...(self
        ? [['Pending commands', whole(data.pending)], ['Log size', bytes(data.logBytes)], ['Table file', data.tables.fileBytes > 0 ? bytes(data.tables.fileBytes) : NONE]]
        : [['Last contact', contact], ['Address', member.address]]),
    ]),
    member.error && note(member.error));
}

// Plots

const PLOTS = [
  {title: 'Throughput per second', format: rounded, series: [
    ['Entries applied, from all members', 'purple', sample => sample.apply.perSecond],
    ['Commands called here', 'blue', sample => sample.commands.perSecond],
    ['Queries called here', 'teal', sample => sample.queries.perSecond],
    ['Failed calls', 'critical', sample => sample.failed],
  ]},
  {title: 'Call latency', format: duration, series: [
    ['Commands, p99', 'blue', sample => sample.commands.p99],
    ['Commands, median', 'purple', sample => sample.commands.p50],
    ['Queries, p99', 'teal', sample => sample.queries.p99],
    ['Queries, median', 'plain', sample => sample.queries.p50],
  ]},
  {title: 'Replication latency, p99', format: duration, series: [
    ['Commit (on the leader)', 'blue', sample => sample.commit.p99],
    ['Log fsync', 'teal', sample => sample.fsync.p99],
    ['Apply', 'purple', sample => sample.apply.p99],
  ]},
];

function axisMaximum(values) {
  const highest = Math.max(0, ...values) || 1;
  const power = 10 ** Math.floor(Math.log10(highest));
  return power * [1, 2, 3, 4, 6, 8, 10].find(step => step * power >= highest || step === 10);
}

function plot({title, format, series}, {samples: all, now}) {
  const [left, right, top, bottom] = [48, 356, 8, 112];
  const minutes = Math.min(5, Math.ceil((now - (all[0]?.time ?? now) + 1) / 6e4));
  const samples = all.filter(sample => now - sample.time <= minutes * 6e4);
  const maximum = axisMaximum(series.flatMap(([, , value]) => samples.map(value)));
  const x = sample => right - (right - left) * (now - sample.time) / (minutes * 6e4);
  const y = value => bottom - (bottom - top) * value / maximum;
  const grid = [0, maximum / 2, maximum].flatMap(value => [
    shape('line', {x1: left, x2: right, y1: y(value), y2: y(value)}),
    shape('text', {x: left - 6, y: y(value) + 3, 'text-anchor': 'end'}, value === 0 ? '0' : format(value)),
  ]);
  const outages = samples.flatMap((sample, i) => i === 0 || sample.hasLeader
    ? []
    : [shape('rect', {x: x(samples[i - 1]), width: x(sample) - x(samples[i - 1]), y: top, height: bottom - top})]);
  // A period without calls has no latency, and leaves a gap. "h0" draws an isolated sample as a dot.
  const lines = series.filter(([, , value]) => samples.some(value)).map(([, tone, value]) => shape('path', {
    class: tone,
    d: samples.map((sample, i) => value(sample) == null
      ? ''
      : `${i > 0 && value(samples[i - 1]) != null ? 'L' : 'M'}${x(sample)},${y(value(sample))}h0`).join(''),
  }));
  const last = samples.at(-1);
  return element('div', 'card plot',
    element('h3', '', title),
    shape('svg', {viewBox: '0 0 360 134', role: 'img', 'aria-label': title}, ...outages, ...grid, ...lines,
      shape('text', {x: left, y: bottom + 14}, `${minutes} min ago`),
      shape('text', {x: right, y: bottom + 14, 'text-anchor': 'end'}, 'now')),
    facts(series.map(([name, tone, value]) => [name, last && value(last) != null ? format(value(last)) : NONE, tone])));
}

// Tables

function showState({stateBytes, snapshotIndex}) {
  const beans = Object.entries(stateBytes).sort((one, other) => other[1] - one[1]);
  show('state',
    table(['Bean', 'Size'], beans.map(([name, size]) => [name, bytes(size)]), 'There are no replicated beans.'),
    note(snapshotIndex > 0 ? `The last snapshot ends at entry ${whole(snapshotIndex)}.` : 'There is no snapshot yet.'));
}

function showMaps({fileBytes, freeBytes, maps}) {
  show('maps',
    table(['Map', 'Entries', 'Size'],
      maps.toSorted((one, other) => other.bytes - one.bytes).map(map => [map.name, whole(map.entries), bytes(map.bytes)]),
      'The application has no stored maps.'),
    note(fileBytes > 0 ? `The table file has ${bytes(fileBytes)}, of which ${bytes(freeBytes)} are free.` : 'There is no table file.'));
}

function showFirst(id, total, headings, rows, whenEmpty) {
  const shown = rows.slice(0, MAX_ROWS);
  show(id, table(headings, shown, whenEmpty), total > shown.length ? note(`The first ${shown.length} of ${whole(total)}.`) : null);
}

function showLocks({total, locks}) {
  showFirst('locks', total, ['Name', 'Held by', 'Since', 'Lease', 'Waiters'],
    locks.map(lock => [lock.name, lock.member, moment(lock.acquiredAt), duration(lock.leaseMillis), whole(lock.waiters)]),
    'No lock is held.');
}

// By task, because the key of a single timer is usually a command's argument.
function showTimers({tasks}) {
  timerFindings = tasks.filter(task => task.overdueMillis > OVERDUE_MILLIS).map(task => ({
    severity: 'WARNING',
    title: `The task ${task.task} is overdue`,
    detail: `It should have run ${duration(task.overdueMillis)} ago.`,
    action: "Search the leader's log for this task. Its handler may be failing or blocked.",
    runbook: 'Timers are overdue',
  }));
  showFirst('timers', tasks.length, ['Task', 'Kind', 'Pending', 'Dead letters', 'Overdue by', 'Next run'],
    tasks.toSorted((one, other) => other.overdueMillis - one.overdueMillis)
      .map(task => [task.task, task.kind.toLowerCase(), whole(task.pending), task.deadLetters > 0 ? whole(task.deadLetters) : NONE,
        task.overdueMillis > 0 ? duration(task.overdueMillis) : NONE, task.nextRun ? new Date(task.nextRun).toLocaleString() : NONE]),
    'The application has no timers.');
}

// Polling

async function getJson(link) {
  // Not relative to the document: fetch rejects a URL that contains credentials.
  const url = new URL(link, location.origin + location.pathname);
  const response = await fetch(url, {headers: {Accept: 'application/json'}, cache: 'no-store', redirect: 'manual', signal: AbortSignal.timeout(TIMEOUT_MILLIS)})
    .catch(() => Promise.reject(new Error('The member does not answer.')));
  if (response.type === 'opaqueredirect' || response.status === 401 || response.status === 403) {
    throw new Error('Access is denied, or your login has expired.');
  }
  if (response.status === 503) throw new Error('Not available until this member is ready.');
  if (!response.ok) throw new Error(`The member answered with status ${response.status}.`);
  return response.json();
}

async function poll(millis, update) {
  if (!paused) await update();
  setTimeout(poll, millis, millis, update);
}

async function updateTable(id, link, render, whenAbsent) {
  try {
    if (link) render(await getJson(link));
    else show(id, note(whenAbsent));
  } catch (failure) {
    if (id === 'timers') timerFindings = [];
    show(id, note(failure.message));
  }
}

// These queries can wait for a quorum or a command, so they are polled separately.
function pollTables(links) {
  poll(TABLE_POLL_MILLIS, () => updateTable('timers', links.rafttimers && `${links.rafttimers}?limit=1&json=standard`, showTimers, 'To see timers, expose the rafttimers endpoint.'));
  poll(TABLE_POLL_MILLIS, () => updateTable('locks', links.raftlocks && `${links.raftlocks}?json=standard`, showLocks, 'To see locks, add raftify-coordination and expose the raftlocks endpoint.'));
}

function showData(data) {
  show('cluster', data.cluster);
  show('source', `as seen by ${data.self} at ${moment(Date.now())}`);
  showFindings(data);
  show('members', ...data.members.map(member => memberCard(member, data)));
  show('activity-note', `on ${data.self}`, data.samples.slice(1).some(sample => !sample.hasLeader) ? '; shaded while it had no leader' : null);
  show('plots', ...PLOTS.map(each => plot(each, data)));
  show('commands', table(['Command', 'Entry', 'Time', 'From', 'Size'],
    data.commands.map(command => [command.name, whole(command.index), moment(command.time), command.proposer, bytes(command.bytes)]),
    'The log holds no recent commands.'));
  showState(data);
  showMaps(data.tables);
}

async function update() {
  const content = byId('content');
  const findings = byId('findings');
  try {
    const data = await getJson('?part=data');
    if (paused) return;
    showData(data);
    if (content.hidden) pollTables(data.links);
    content.hidden = false;
    content.className = findings.className = '';
  } catch (failure) {
    if (paused) return;
    content.className = 'stale';
    findings.className = '';
    showVerdict('plain', 'Unknown');
    show('findings', findingCard({
      severity: 'critical',
      title: 'This page is out of date',
      detail: failure.message,
      action: 'Reload the page, or open the console of another member. This page keeps retrying.',
    }));
  }
}

byId('pause').addEventListener('click', () => {
  paused = !paused;
  show('pause', paused ? 'Resume' : 'Pause');
  // The cluster can fail meanwhile, so the last verdict is not shown again. The next update replaces all this.
  showVerdict('plain', paused ? 'Paused' : 'Loading');
  byId('content').className = byId('findings').className = 'stale';
});
poll(POLL_MILLIS, update);
