const FENCED_CODE = /^ *(`{3,}|~{3,}).*\n[\s\S]*?^ *\1 *$/gm;
const INLINE_CODE = /(`+)(?:.|\n(?!\n))+?\1/g;
const LINK_TARGETS = [
  /\]\(\s*<?([^)>\s]+)/g,
  /^ *\[[^\]^]+\]: +<?([^>\s]+)/gm,
  /<\w+ [^>]*?\b(?:href|src)="([^"]+)"/g,
];
const ABSOLUTE_URL = /^(?:[a-z][a-z\d+.-]*:|\/\/)/i;

/** Returns the relative targets of all links and images in a Markdown document, except those in code. */
export function listRelativeLinks(markdown: string): string[] {
  const prose = markdown.replace(FENCED_CODE, '').replace(INLINE_CODE, '');
  return LINK_TARGETS.flatMap((pattern) => [...prose.matchAll(pattern)])
    .map(([, target = '']) => target)
    .filter((target) => !ABSOLUTE_URL.test(target));
}

/** Returns all anchors of a Markdown document: those that GitHub generates for headings, and explicit `<a id>` tags. */
export function listAnchors(markdown: string): Set<string> {
  const prose = markdown.replace(FENCED_CODE, '');
  const anchors = new Set<string>();
  for (const [, heading = ''] of prose.matchAll(/^#{1,6} +(.+?) *$/gm)) {
    const slug = slugify(heading);
    // GitHub numbers repeated headings: usage, usage-1, usage-2.
    let anchor = slug;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`;
    anchors.add(anchor);
  }
  for (const [, id = ''] of prose.matchAll(/<a (?:id|name)="([^"]+)"/g)) anchors.add(id);
  return anchors;
}

function slugify(heading: string): string {
  return heading
    .replace(/\]\([^)]*\)|<\/?a\b[^>]*>/g, '')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
}
