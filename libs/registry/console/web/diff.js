// Compares and merges texts line by line.
import {h} from './dom.js';

const MOST_CELLS = 4_000_000;  // of the table below; a larger difference becomes one hunk

// The changes from `a` to `b`, as [{from, to, lines}]: the lines from..to of `a` are replaced by `lines`.
export function hunks(a, b) {
  let start = 0, endA = a.length, endB = b.length;
  while (start < endA && start < endB && a[start] === b[start]) start++;
  while (endA > start && endB > start && a[endA - 1] === b[endB - 1]) endA--, endB--;
  const n = endA - start, m = endB - start, width = m + 1;
  if ((n + 1) * width > MOST_CELLS) return [{from: start, to: endA, lines: b.slice(start, endB)}];
  const common = new Uint16Array((n + 1) * width);  // the longest common subsequence of each pair of suffixes
  const same = (i, j) => i < n && j < m && a[start + i] === b[start + j];
  for (let i = n - 1; i >= 0; i--) {
    for (let j = m - 1; j >= 0; j--)
      common[i * width + j] = same(i, j) ? common[(i + 1) * width + j + 1] + 1 : Math.max(common[(i + 1) * width + j], common[i * width + j + 1]);
  }
  const found = [];
  for (let i = 0, j = 0, hunk = null; i < n || j < m;) {
    if (same(i, j)) {
      i++, j++, hunk = null;
      continue;
    }
    if (!hunk) found.push(hunk = {from: start + i, to: start + i, lines: []});
    if (j === m || (i < n && common[(i + 1) * width + j] >= common[i * width + j + 1])) hunk.to++, i++;
    else hunk.lines.push(b[start + j++]);
  }
  return found;
}

// Applies the changes of both sides to `base`. Where both have changed the same lines, the text gets both versions between markers.
export function merge(baseText, mineText, theirsText) {
  const base = baseText.split('\n'), sideOf = (text, isMine) => hunks(base, text.split('\n')).map(hunk => ({...hunk, isMine}));
  const all = [...sideOf(mineText, true), ...sideOf(theirsText, false)].sort((x, y) => x.from - y.from || x.to - y.to);
  const parts = [];
  let done = 0, conflicts = 0;
  while (all.length) {
    const group = [all.shift()], {from} = group[0];
    let {to} = group[0];
    while (all.length && (all[0].from < to || all[0].from === from)) to = Math.max(to, all[0].to), group.push(all.shift());
    const [mine, theirs] = [true, false].map(isMine => {
      const own = group.filter(hunk => hunk.isMine === isMine);
      return own.length && [...own.flatMap((hunk, i) => [...base.slice(own[i - 1]?.to ?? from, hunk.from), ...hunk.lines]), ...base.slice(own.at(-1).to, to)];
    });
    const collides = mine && theirs && mine.join('\n') !== theirs.join('\n');
    if (collides) conflicts++;
    parts.push(base.slice(done, from), collides ? ['<<<<<<< yours', ...mine, '=======', ...theirs, '>>>>>>> in the cluster'] : mine || theirs);
    done = to;
  }
  return {text: [...parts, base.slice(done)].flat().join('\n'), conflicts};
}

const diffLine = (sign, text) => h({'+': 'ins', '-': 'del'}[sign] ?? 'span', `${sign} ${text}`);

// The changed fields of a change or a plan of /insight/v1.
export function fieldsView({fields = [], omittedFields = 0}, most = 200) {
  const all = fields.filter(field => field.path !== 'metadata.generation'), shown = all.slice(0, most), omitted = all.length - shown.length + omittedFields;
  return shown.length > 0 && h('pre.diff', shown.map(field => [h('span.gap', field.path),
    'before' in field && diffLine('-', field.before), 'after' in field && diffLine('+', field.after)]), omitted > 0 && h('span.gap', `and ${omitted} more fields`));
}

export function diffView(before, after) {
  const linesOf = text => text ? text.trimEnd().split('\n') : [];
  const a = linesOf(before), found = hunks(a, linesOf(after)), around = 3;
  const context = (from, to) => a.slice(Math.max(0, from), to).map(line => diffLine(' ', line));
  const rows = found.map(({from, to, lines}, i) => {
    const shownUpTo = i ? Math.min(from, found[i - 1].to + around) : 0, begin = Math.max(shownUpTo, from - around);
    return [begin > shownUpTo && h('span.gap', '  ⋯'), context(begin, from), a.slice(from, to).map(line => diffLine('-', line)),
      lines.map(line => diffLine('+', line)), context(to, Math.min(to + around, found[i + 1]?.from ?? Infinity))];
  });
  return found.length ? h('pre.diff', {tabindex: 0, role: 'group', 'aria-label': 'Differences'}, rows) : h('p.note', 'There is no difference.');
}
