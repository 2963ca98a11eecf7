import * as fc from 'fast-check';

/**
 * Generates fuzz inputs that resemble valid input. Each input is a valid sample, a partly overwritten sample, a
 * sequence of tokens, random bytes, or one short piece repeated many times. The repetition provokes backtracking in
 * regular expressions. To keep a million inputs cheap, each is derived from one random integer.
 */
export function bytesLike(samples: readonly string[], tokens: readonly string[]): fc.Arbitrary<Buffer> {
  const corpus = {
    samples: samples.map((text) => Buffer.from(text)),
    tokens: tokens.map((word) => Buffer.from(word)),
  };
  return fc.integer().map((seed) => new InputGenerator(seed, corpus).generate());
}

/** Generates the same inputs as `bytesLike`, decoded as UTF-8. */
export function textLike(samples: readonly string[], tokens: readonly string[]): fc.Arbitrary<string> {
  return bytesLike(samples, tokens).map((bytes) => bytes.toString());
}

interface Corpus {
  readonly samples: readonly Buffer[];
  readonly tokens: readonly Buffer[];
}

class InputGenerator {
  #state: number;
  readonly #corpus: Corpus;

  constructor(seed: number, corpus: Corpus) {
    this.#state = seed;
    this.#corpus = corpus;
  }

  generate(): Buffer {
    const kind = this.#randomInt(6);
    if (kind === 0) return this.#randomBytes(200);
    if (kind < 3) return this.#mutateSample();
    if (kind < 5) return this.#joinTokens(30);
    const piece = this.#randomInt(2) === 0 ? this.#joinTokens(4) : this.#randomBytes(4);
    return Buffer.concat(Array.from({ length: this.#randomInt(400) }, () => piece));
  }

  /**
   * Picks a valid sample and, in seven cases out of eight, replaces a random part of it with random bytes or
   * tokens.
   */
  #mutateSample(): Buffer {
    const text = this.#pick(this.#corpus.samples);
    if (this.#randomInt(8) === 0) return text;
    const from = this.#randomInt(text.length + 1);
    const replacement = this.#randomInt(2) === 0 ? this.#randomBytes(40) : this.#joinTokens(3);
    return Buffer.concat([text.subarray(0, from), replacement, text.subarray(from + this.#randomInt(60))]);
  }

  #joinTokens(maxLength: number): Buffer {
    const pieces = Array.from({ length: this.#randomInt(maxLength + 1) }, () =>
      this.#randomInt(4) === 0 ? this.#randomBytes(6) : this.#pick(this.#corpus.tokens),
    );
    return Buffer.concat(pieces);
  }

  #randomBytes(maxLength: number): Buffer {
    return Buffer.from(Array.from({ length: this.#randomInt(maxLength + 1) }, () => this.#randomInt(256)));
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#randomInt(choices.length)] as T;
  }

  /** Returns a random integer that is at least 0 and less than `bound`, using the mulberry32 algorithm. */
  #randomInt(bound: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % bound;
  }
}
