import { it } from 'vitest';
import { expectMavenToPass } from '../support/maven.ts';

it('the Java extension is formatted, and passes its analysis and its unit tests', (context) =>
  expectMavenToPass(context, 'spotless:check', 'test'));
