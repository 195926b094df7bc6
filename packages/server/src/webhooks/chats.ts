// Slack shows an event's `text` and ignores its other fields. These chats refuse or drop such a body.
import { truncateUtf8 } from '@conclave/formats';

interface Link {
  readonly url: string;
  readonly label: string;
}

interface Chat {
  /** Matches the path of the chat's webhook URLs, without a final slash. Hosts vary, and may be the user's own. */
  readonly path: RegExp;
  readonly formatLink: (link: Link) => string;
  readonly wrap: (text: string) => object;
}

/** Together they stay below Discord's 2,000 characters, the lowest limit. */
const maxSummaryBytes = 1_200;
const maxUrlBytes = 750;

const markdownLink = ({ label, url }: Link): string => `[${label}](${url})`;

const chats: Readonly<Record<string, Chat>> = {
  // Reads `type` as the type of its post.
  mattermost: { path: /\/hooks\/[a-z\d]{26}$/, formatLink: markdownLink, wrap: (text) => ({ text }) },
  // Refuses unknown fields.
  googleChat: {
    path: /\/v1\/spaces\/[^/]+\/messages$/,
    formatLink: ({ label, url }) => `<${url}|${label}>`,
    wrap: (text) => ({ text }),
  },
  discord: {
    path: /\/api(?:\/v\d+)?\/webhooks\/\d+\/[\w-]+$/,
    formatLink: markdownLink,
    wrap: (content) => ({ content, allowed_mentions: { parse: [] } }),
  },
  // A workflow answers any body with status 202, but posts only an Adaptive Card.
  teams: {
    path: /\/triggers\/manual\/paths\/invoke$/,
    formatLink: markdownLink,
    wrap(text) {
      const content = { type: 'AdaptiveCard', version: '1.2', body: [{ type: 'TextBlock', text, wrap: true }] };
      return { type: 'message', attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }] };
    },
  },
};

/** Translates the body of an event for the chat at `url`. Returns it unchanged for any other receiver. */
export function translateForChat({ pathname }: URL, body: string): string {
  // Microsoft issues URLs with and without a final slash.
  const chat = Object.values(chats).find(({ path }) => path.test(pathname.replace(/\/$/, '')));
  if (chat === undefined) return body;
  const { text } = JSON.parse(body) as { readonly text: string };
  const [summary = '', url = '', label = ''] = text.split(/ <([^|]+)\|(\w+)>$/).map(unescapeSlack);
  const link = url === '' || url.length > maxUrlBytes ? '' : ` ${chat.formatLink({ url, label })}`;
  return JSON.stringify(chat.wrap(truncateUtf8(disarm(summary), maxSummaryBytes) + link));
}

/**
 * Returns whether `Retry-After` is in seconds, as HTTP defines it. Discord used milliseconds before version 8 of its
 * API (discord-api-docs#2360), and the URLs that it hands out name no version.
 */
export function hasStandardRetryAfter({ pathname }: URL): boolean {
  return !/\/api(?:\/v[1-7])?\/webhooks\/\d+\//.test(pathname);
}

function unescapeSlack(text: string): string {
  return text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
}

/**
 * Keeps a name or a reason from mentioning people or disguising a link. The chats share no way to escape, so a
 * zero-width space breaks up their syntax, including an entity such as `&#64;`. Email addresses stay intact.
 */
function disarm(text: string): string {
  const spaced = text.replaceAll(/(?<![\p{L}\p{N}])@|\](?=\()|&(?=#?\w+;)/gu, '$&\u200b');
  return spaced.replaceAll('<', '‹').replaceAll('>', '›');
}
