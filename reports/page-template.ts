// reports/page-template.ts: fills a built template. The placeholders are words that occur in no code and no style.
// Guarantee: data can neither close its element nor open another: a value "</script>" stays a value.

/** The content for a template. */
export interface PageContent {
  readonly title: string;
  /** Goes into a script element of type application/json. */
  readonly data: unknown;
  /** Plain text for readers without JavaScript. */
  readonly text: string;
}

const TITLE = 'etcdsim-place-of-title';
const DATA = 'etcdsim-place-of-data';
const TEXT = 'etcdsim-place-of-text';

/** The page. The template has every placeholder once, in this order: title, text, data. */
export function fillTemplate(template: string, {title, data, text}: PageContent): string {
  // All placeholders are found before anything is filled in, because a title may contain their names. By position, not
  // with replace(): "$&" stays "$&".
  const contents = [
    [TITLE, escapeHtml(title)],
    [TEXT, escapeHtml(text)],
    [DATA, escapeJson(data)],
  ] as const;
  const parts: string[] = [];
  let from = 0;
  for (const [place, content] of contents) {
    const at = template.indexOf(place, from);
    if (at === -1) throw new Error(`the page template has no ${place} at the expected place`);
    parts.push(template.slice(from, at), content);
    from = at + place.length;
  }
  return parts.join('') + template.slice(from);
}

const FILLED_TEXT = /(?<=<noscript><pre>)[^<]*/;
const FILLED_DATA = /(?<=<script type="application\/json" id="data">)[^<]*/;

/** A filled page in which each text of its data, and that for readers without JavaScript, has gone through `change`. */
export function withPageTexts(page: string, change: (text: string) => string): string {
  const characters = Object.fromEntries(Object.entries(ENTITIES).map(([char, entity]) => [entity, char]));
  const unescaped = (html: string): string => html.replace(/&#?\w+;/g, (entity) => characters[entity] ?? entity);
  const changedData = (json: string): string => {
    try {
      return escapeJson(JSON.parse(json, (_, value) => (typeof value === 'string' ? change(value) : value)));
    } catch (error) {
      // A page that was cut off stays as it is.
      if (error instanceof SyntaxError) return json;
      throw error;
    }
  };
  return page.replace(FILLED_TEXT, (html) => escapeHtml(change(unescaped(html)))).replace(FILLED_DATA, changedData);
}

/** JSON that is safe inside a script element: no "<", and no line separators that old parsers treat as line ends. */
export function escapeJson(data: unknown): string {
  return JSON.stringify(data)
    .replaceAll('<', '\\u003c')
    .replaceAll('\u2028', '\\u2028')
    .replaceAll('\u2029', '\\u2029');
}

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Text as HTML shows it, also inside an attribute. A key can have any byte, and with a zero byte the page would be no text. */
export function escapeHtml(text: string): string {
  return text
    .replace(/[&<>"']/g, (char) => ENTITIES[char] ?? char)
    .replace(/[^\P{Cc}\t\n\r]/gu, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
