// The screen of a terminal: the part of xterm that shells, vi, less and top need. It has no access to the page.
// A line is {cells: [[character, style]], changed}; a style is {fg, bg, bold, dim, italic, underline, inverse}.

const MOST_SCROLLBACK = 1000, MOST_SEQUENCE = 4096;
const PLAIN = {};
const WIDE = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60\p{Emoji_Presentation}]/u;
const LINE_DRAWING = {j: '┘', k: '┐', l: '┌', m: '└', n: '┼', q: '─', t: '├', u: '┤', v: '┴', w: '┬', x: '│'};
const FLAGS = {1: 'bold', 2: 'dim', 3: 'italic', 4: 'underline', 7: 'inverse'};
const clamp = (value, least, most) => Math.max(least, Math.min(most, value));

export class Screen {
  // `reply` gets the answers to the program's questions.
  constructor(columns, rows, reply) {
    Object.assign(this, {columns, rows, reply, scrollback: []});
    this.reset();
  }

  reset() {
    Object.assign(this, {sequence: '', x: 0, y: 0, top: 0, bottom: this.rows - 1, style: PLAIN, saved: {}, normalLines: null, drawsLines: false, modes: new Set([7, 25])});
    this.lines = this.blankLines(this.rows);
  }

  blanks(count) {
    return Array(Math.max(0, count)).fill([' ', this.style.bg === undefined ? PLAIN : {bg: this.style.bg}]);
  }

  blankLines(count) {
    return Array.from({length: count}, () => ({cells: this.blanks(this.columns), changed: true}));
  }

  resize(columns, rows) {
    const surplus = Math.max(0, this.y + 1 - rows);
    this.keep(this.lines.splice(0, surplus));
    Object.assign(this, {columns, rows, top: 0, bottom: rows - 1});
    const fit = lines => [...lines, ...this.blankLines(rows)].slice(0, rows).map(({cells}) => ({cells: [...cells, ...this.blanks(columns)].slice(0, columns), changed: true}));
    this.lines = fit(this.lines);
    this.normalLines &&= fit(this.normalLines);
    this.move(this.x, this.y - surplus);
  }

  keep(lines) {
    if (this.normalLines) return;
    this.scrollback.push(...lines);
    this.scrollback.splice(0, this.scrollback.length - MOST_SCROLLBACK);
  }

  move(x, y) {
    this.x = clamp(x, 0, this.columns - 1);
    this.y = clamp(y, 0, this.rows - 1);
  }

  // Moves the lines from `top` to the bottom margin up, or down for a negative count. Returns those that leave at the top.
  scroll(count, top = this.top) {
    const size = clamp(Math.abs(count), 0, this.bottom + 1 - top), [from, to] = count > 0 ? [top, this.bottom + 1 - size] : [this.bottom + 1 - size, top];
    const gone = this.lines.splice(from, size);
    this.lines.splice(to, 0, ...this.blankLines(size));
    return gone;
  }

  lineFeed() {
    if (this.y !== this.bottom) return void (this.y = Math.min(this.rows - 1, this.y + 1));
    const gone = this.scroll(1);
    if (this.top === 0) this.keep(gone);
  }

  // Replaces cells of the cursor's line, which keeps its length.
  edit(from, removed, cells) {
    const line = this.lines[this.y];
    line.cells.splice(from, removed, ...cells);
    line.cells.push(...this.blanks(this.columns - line.cells.length));
    line.cells.length = this.columns;
    line.changed = true;
  }

  print(character) {
    const isSpecial = character > '\u02ff', width = isSpecial && WIDE.test(character) ? 2 : 1;
    if (isSpecial && /\p{M}/u.test(character)) {
      const [base, style] = this.lines[this.y].cells[Math.max(0, this.x - 1)];
      return this.edit(Math.max(0, this.x - 1), 1, [[(base + character).slice(0, 8), style]]);
    }
    if (this.x + width > this.columns && this.modes.has(7)) this.x = 0, this.lineFeed();
    const x = Math.min(this.x, this.columns - width), line = this.lines[this.y];
    line.cells[x] = [this.drawsLines ? LINE_DRAWING[character] ?? character : character, this.style];
    if (width === 2) line.cells[x + 1] = ['', this.style];
    line.changed = true;
    this.x = x + width;  // after the last column, the next character wraps
  }

  write(text) {
    for (const character of text) {
      if (this.sequence) this.continueSequence(character);
      else if (character === '\x1b') this.sequence = character;
      else if (character === '\r') this.x = 0;
      else if ('\n\v\f'.includes(character)) this.lineFeed();
      else if (character === '\b') this.move(Math.min(this.x, this.columns - 1) - 1, this.y);
      else if (character === '\t') this.move((this.x | 7) + 1, this.y);
      else if (character >= ' ' && (character < '\x7f' || character > '\x9f')) this.print(character);
    }
  }

  continueSequence(character) {
    const sequence = this.sequence += character, type = sequence[1];
    // Titles, links and the clipboard are read and ignored: a container must not reach beyond its screen.
    const isOpen = type === '[' ? sequence.length === 2 || character < '@'
      : ']P_^X'.includes(type) ? character !== '\x07' && !sequence.endsWith('\x1b\\') : character < '0';
    if (isOpen && sequence.length < MOST_SEQUENCE) return;
    this.sequence = '';
    if (isOpen) return;
    if (type === '[') this.control(sequence.slice(2, -1), character);
    else if (type === '(') this.drawsLines = character === '0';
    else if (type === '7' || type === '8') this.control('', type === '7' ? 's' : 'u');
    else if (type === 'D') this.lineFeed();
    else if (type === 'E') this.x = 0, this.lineFeed();
    else if (type === 'M') this.y === this.top ? this.scroll(-1) : this.move(this.x, this.y - 1);
    else if (type === 'c') this.reset();
  }

  control(text, command) {
    const numbers = text.replace('?', '').split(';').map(one => Math.min(9999, parseInt(one) || 0)), [mode] = numbers, n = mode || 1;
    if (text[0] === '?') return 'hl'.includes(command) && numbers.forEach(one => this.setMode(one, command === 'h'));
    if (/[^\d;:]/.test(text)) return;
    const {y, columns} = this, x = Math.min(this.x, columns - 1), erase = (from, to) => this.edit(from, to - from, this.blanks(to - from));
    switch (command) {
      case 'A': return this.move(x, y - n);
      case 'B': return this.move(x, y + n);
      case 'C': return this.move(x + n, y);
      case 'D': return this.move(x - n, y);
      case 'E': return this.move(0, y + n);
      case 'F': return this.move(0, y - n);
      case 'G': return this.move(n - 1, y);
      case 'd': return this.move(x, n - 1);
      case 'H': case 'f': return this.move((numbers[1] || 1) - 1, n - 1);
      case 'J':
        if (mode === 3) return void (this.scrollback = []);
        this.lines = this.lines.map((line, i) => (i > y && mode !== 1) || (i < y && mode !== 0) ? this.blankLines(1)[0] : line);
        // The cursor's own line is erased as by K.
      case 'K': return erase(mode === 0 ? x : 0, mode === 1 ? x + 1 : columns);
      case 'X': return erase(x, Math.min(columns, x + n));
      case 'P': return this.edit(x, n, []);
      case '@': return this.edit(x, 0, this.blanks(Math.min(n, columns)));
      case 'L': case 'M': return y >= this.top && y <= this.bottom && this.scroll(command === 'M' ? n : -n, y);
      case 'S': return this.scroll(n);
      case 'T': return this.scroll(-n);
      case 'r':
        this.bottom = Math.min(numbers[1] || this.rows, this.rows) - 1;
        this.top = Math.min(n - 1, this.bottom);
        return this.move(0, 0);
      case 's': return void (this.saved = {x, y, style: this.style});
      case 'u': return this.style = this.saved.style ?? PLAIN, this.move(this.saved.x ?? 0, this.saved.y ?? 0);
      case 'n': return mode === 6 && this.reply(`\x1b[${y + 1};${x + 1}R`);
      case 'c': return this.reply('\x1b[?1;2c');
      case 'm': return this.setStyle(numbers);
    }
  }

  // 1: application keys, 7: wrapping, 25: the cursor is visible, 2004: pasted text is marked; 47, 1047, 1049: the second screen.
  setMode(mode, isOn) {
    this.modes[isOn ? 'add' : 'delete'](mode);
    if (![47, 1047, 1049].includes(mode) || isOn === Boolean(this.normalLines)) return;
    [this.lines, this.normalLines] = isOn ? [this.blankLines(this.rows), this.lines] : [this.normalLines, null];
    this.control('', isOn ? 's' : 'u');
  }

  // A colour is a number of xterm's palette, or [red, green, blue].
  setStyle(codes) {
    let style = {...this.style};
    while (codes.length) {
      const code = codes.shift(), side = [3, 9].includes(Math.floor(code / 10)) ? 'fg' : 'bg';
      if (code === 0) style = {};
      else if (FLAGS[code]) style[FLAGS[code]] = true;
      else if (code === 22) style.bold = style.dim = false;
      else if (FLAGS[code - 20]) style[FLAGS[code - 20]] = false;
      else if (code === 38 || code === 48) style[side] = codes.shift() === 5 ? codes.shift() & 255 : codes.splice(0, 3);
      else if (code === 39 || code === 49) delete style[side];
      else if ((code >= 30 && code < 48) || (code >= 90 && code < 108)) style[side] = code % 10 + (code >= 90 ? 8 : 0);
    }
    this.style = style;
  }
}
