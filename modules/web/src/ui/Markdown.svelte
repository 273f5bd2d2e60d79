<script lang="ts">
  // Markdown as elements of this page. HTML in it stays text, and links lead to the web or to this console only.
  import type { Token, Tokens } from 'marked';

  const { text }: { text: string } = $props();

  const SAFE = /^(?:https?:|mailto:|#)/i;

  /** Absent until it is loaded: the text is readable without. */
  let tokens = $state.raw<Token[]>();

  $effect(() => {
    const written = text;
    import('marked').then(
      ({ lexer }) => (tokens = lexer(written, { gfm: true, breaks: true })),
      () => {},
    );
  });

  /** Headings of a note stand below those of the page. */
  const level = (depth: number) => `h${Math.min(6, depth + 2)}`;

  /** Plain text has nothing below it and is shown from `raw`: its `text` may be escaped for HTML. */
  const below = (token: Token) => ('tokens' in token ? token.tokens : undefined) ?? [];
</script>

{#snippet all(these: Token[])}{#each these as token, index (index)}{@render one(token)}{/each}{/snippet}

{#snippet row(cells: Tokens.TableCell[], tag: string)}
  <tr>
    {#each cells as cell, index (index)}<svelte:element this={tag}>{@render all(cell.tokens)}</svelte:element>{/each}
  </tr>
{/snippet}

{#snippet one(token: Token)}
  {#if token.type === 'heading'}<svelte:element this={level(token.depth)}>{@render all(below(token))}</svelte:element>
  {:else if token.type === 'paragraph'}<p>{@render all(below(token))}</p>
  {:else if token.type === 'strong'}<strong>{@render all(below(token))}</strong>
  {:else if token.type === 'em'}<em>{@render all(below(token))}</em>
  {:else if token.type === 'del'}<del>{@render all(below(token))}</del>
  {:else if token.type === 'codespan'}<code>{token.text}</code>
  {:else if token.type === 'code'}<pre>{token.text}</pre>
  {:else if token.type === 'blockquote'}<blockquote>{@render all(below(token))}</blockquote>
  {:else if token.type === 'list'}<svelte:element this={token.ordered ? 'ol' : 'ul'}>
      {#each token.items as item, index (index)}<li>{@render all(item.tokens)}</li>{/each}
    </svelte:element>
  {:else if token.type === 'table'}<table class="table">
      <thead>{@render row(token.header, 'th')}</thead><tbody>
        {#each token.rows as cells, index (index)}{@render row(cells, 'td')}{/each}
      </tbody>
    </table>
  {:else if token.type === 'link' && SAFE.test(token.href)}<a
      href={token.href}
      target={token.href.startsWith('#') ? undefined : '_blank'}
      rel="noreferrer"
    >
      {@render all(below(token))}
    </a>
  {:else if token.type === 'checkbox'}{token.checked ? '☑ ' : '☐ '}
  {:else if token.type === 'br'}<br />
  {:else if token.type === 'hr'}<hr />
  {:else if token.type === 'space' || token.type === 'def'}{:else if below(token).length}{@render all(below(token))}
  {:else if token.type === 'escape'}{token.text}
  {:else}{token.raw}{/if}
{/snippet}

{#if tokens}<div class="markdown">{@render all(tokens)}</div>{:else}<p class="written">{text}</p>{/if}
