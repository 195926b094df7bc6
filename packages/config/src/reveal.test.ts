import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { reveal, revealTogether } from './reveal.ts';

const show = (text: string): string => reveal(JSON.stringify(text)).slice(1, -1);

const ordinary = {
  German: 'Grüße aus „Köln“ – 5 €, 20 m², 10 μs',
  French: 'L’œuvre coûte 3 × 4…',
  Turkish: 'kırmızı ışık',
  Danish: 'være blåbær',
  Vietnamese: 'Tiếng Việt rất đẹp',
  Russian: 'А у нас сахар и соль, с IT-отделом',
  Greek: 'Ο κόσμος και το νερό',
  Chinese: '系统将于今晚维护，请使用API密钥（二〇二七年）！',
  Japanese: 'ノートPCの設定を\u3000変更しました。',
  Korean: '서버를 API로 점검합니다',
  Hindi: 'नमस्ते दुनिया क्\u200dष',
  Thai: 'สวัสดีครับ ที่นี่',
  Arabic: 'مرحبا بالعالم ١٥',
  Persian: 'می\u200cخواهم',
  Hebrew: 'שלום, זה דו״ח',
  Uzbek: 'O\u02bbzbekiston',
  'a mix of Latin and Russian': 'PDFфайл',
  'a zero of Chinese': '〇',
  'a price': '10\u00a0€, R$\u00a010, 5\u202f%',
  'wide forms': 'Ｑ＆Ａ 比例A：B',
  emoji: '❤\ufe0f 👨\u200d👩\u200d👧 1\ufe0f\u20e3 🇩🇪',
} as const;

for (const [name, text] of Object.entries(ordinary))
  test(`${name} reads as it was written`, () => assert.equal(show(text), text));

const deceptive = {
  'a change of direction': ['a\u202eb', 'a\\u202eb'],
  'a zero-width space': ['Grü\u200bße', 'Grü\\u200bße'],
  'a joiner between letters': ['a\u200db', 'a\\u200db'],
  'a variation selector': ['a\ufe0f', 'a\\ufe0f'],
  'a tag character': ['a\u{e0041}', 'a\\udb40\\udc41'],
  'a Hangul filler': ['\u3164', '\\u3164'],
  'a no-break space': ['a\u00a0b', 'a\\u00a0b'],
  'a second space': ['a  b', 'a \\u0020b'],
  'a line separator': ['a\u2028', 'a\\u2028'],
  'a Cyrillic letter in a Latin word': ['Привет, p\u0430ypal', 'Привет, p\\u0430ypal'],
  'a Latin letter in a Cyrillic word': ['Привeт', 'Прив\\u0065т'],
  'a whole word that imitates another': ['\u0441\u043e\u0440', '\\u0441\\u043e\\u0440'],
  'such a word in a host name': ['Вход: \u0441\u043e.com', 'Вход: \\u0441\\u043e.com'],
  'a Greek letter in a Cyrillic word': ['\u03a0ривет', '\\u03a0ривет'],
  'a Cyrillic letter that imitates no ASCII': ['to\u043aen na\u0457ve', 'to\\u043aen na\\u0457ve'],
  'a second dot': ['admi\u0307n', 'admi\\u0307n'],
  'a radical': ['\u2f47本', '\\u2f47本'],
  'a ninth accent': [`q${'\u0323\u0301'.repeat(4)}\u0302`, `q${'\\u0323\\u0301'.repeat(4)}\\u0302`],
  'a rare Latin letter': ['\u0261oogle', '\\u0261oogle'],
  'a mathematical letter': ['\u{1d5ba}dmin', '\\ud835\\uddbadmin'],
  'a look-alike slash': ['a.com\u2215b', 'a.com\\u2215b'],
  'a look-alike quote': ['\uff02', '\\uff02'],
  'a separate accent': ['cafe\u0301', 'cafe\\u0301'],
  'a repeated accent': ['q\u0301\u0301', 'q\u0301\\u0301'],
} as const;

for (const [name, [text, expected]] of Object.entries(deceptive))
  test(`${name} is marked`, () => assert.equal(show(text), expected));

test('the letter of an escape is no part of the next word', () => {
  assert.equal(show('Да\nнет'), 'Да\\nнет');
});

test('words and texts that look alike are told apart, also beside another change', () => {
  assert.deepEqual(revealTogether(['"microsoft v1"', '"mıcrosoft v2"']), ['"microsoft v1"', '"m\\u0131crosoft v2"']);
  assert.deepEqual(revealTogether(['"カード v1"', '"力ード v2"']), ['"\\u30abード v1"', '"\\u529bード v2"']);
  assert.deepEqual(revealTogether(['"plan א 1"', '"plan 1 א"']), ['"plan \\u05d0 1"', '"plan 1 \\u05d0"']);
  assert.deepEqual(revealTogether(['"1 שלום 1"', '"2 שלום 2"']), ['"1 שלום 1"', '"2 שלום 2"']);
});

/** Each group has spellings that look the same. */
const lookAlikes = [
  ['o', '\u043e', '\u03bf'],
  ['i', '\u0131', '\u0456', 'i\u200b'],
  ['é', 'e\u0301'],
  ['口', '囗', 'ロ'],
  ['-', '\u2010', '–'],
  [' ', '\u00a0'],
  ['❤', '❤\ufe0f'],
  ['\u064a', '\u06cc\u200c', '\u06cc'],
  ['п', 'π'],
  ['ж'],
  ['日'],
];

test('two texts that look alike differ in ASCII once they are shown together, and keep their values', async () => {
  const spellings = fc
    .constantFrom(...lookAlikes)
    .chain((group) => fc.tuple(fc.constantFrom(...group), fc.constantFrom(...group)));
  const look = (text: string): string =>
    lookAlikes.reduce(
      (result, [first = '', ...others]) => others.reduce((each, other) => each.replaceAll(other, first), result),
      text,
    );
  await fc.assert(
    fc.property(fc.array(spellings, { maxLength: 6 }), (parts) => {
      const texts = [0, 1].map((side) => parts.map((pair) => pair[side]).join(''));
      const [one = '', other = ''] = revealTogether(texts.map((text) => JSON.stringify(text)));
      assert.deepEqual([JSON.parse(one), JSON.parse(other)], texts);
      assert.equal(look(one) === look(other), texts[0] === texts[1], `${one} and ${other}`);
    }),
    { numRuns: 2_000 },
  );
});

test('any text keeps its value, and shows no control character', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (text) => {
      const shown = reveal(JSON.stringify(text));
      assert.equal(JSON.parse(shown), text);
      assert.doesNotMatch(shown, /[\p{Cc}\p{Bidi_Control}\p{Cn}]/u);
    }),
  );
});
