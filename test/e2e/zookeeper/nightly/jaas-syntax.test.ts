import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseJaas } from '../../../../src/config/access/jaas-syntax.ts';
import { useJavaProgram } from '../../../support/java-programs.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

const readWithJava = useJavaProgram('ReadJaas');

const FILE = `Server { // one
 a.B required u_1="p}\\"w"
 k=v-1;
 /* two */ c.D Optional x="\${user.home}";
};
"Server2" { };
`;
const INSERTIONS = [
  ...'"\'\\/*#;{}=,@-.1 \n\r\0\u00e4\u0085\u00a0\u201c\ufeff',
  '//',
  '/*',
  '${X}',
  '${{X}}',
  '${/}',
  '${}',
];

it('a JAAS file is read as Java reads it, whichever character is added or removed, and wherever it ends', async () => {
  const texts = [...FILE].flatMap((_, index) => {
    const [start, end] = [FILE.slice(0, index), FILE.slice(index)];
    return [start, start + end.slice(1), ...INSERTIONS.map((text) => start + text + end)];
  });
  const directory = createTempDirectory();
  for (const [index, text] of texts.entries()) writeFileSync(join(directory, `${index}.conf`), text);
  const results = await readWithJava([directory, String(texts.length)]);
  const read = (text: string) => {
    const parsed = parseJaas(text, (name) => name === 'user.home');
    return 'problem' in parsed ? 'invalid' : String(parsed.sections.get('Server')?.length ?? 0);
  };
  expect(texts.filter((text, index) => read(text) !== results[index])).toEqual([]);
});
