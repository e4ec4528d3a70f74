// Defines `<lazy-picture src>`, which fetches one of the site's own SVG files when it's about to scroll into view.
// Unlike an `<img>`, the picture has the page's typeface and theme. The build prepends `STYLE`, the stage's CSS.

const sheet = new CSSStyleSheet();
sheet.replaceSync(`${STYLE} :host > svg { display: block; width: 100%; height: 100%; pointer-events: none; }`);

async function load(element) {
  const response = await fetch(element.getAttribute('src'), { priority: 'low' });
  if (!response.ok) return;
  // The shadow root keeps the picture's labels out of the card's text.
  const root = element.attachShadow({ mode: 'closed' });
  root.adoptedStyleSheets = [sheet];
  root.innerHTML = await response.text();
  element.isLoaded = true;
}

const observer = new IntersectionObserver((entries) => {
  for (const { target } of entries.filter((entry) => entry.isIntersecting)) {
    observer.unobserve(target);
    // A card works without its picture.
    load(target).catch(() => {});
  }
}, { rootMargin: '300px' });

customElements.define('lazy-picture', class extends HTMLElement {
  connectedCallback() {
    if (!this.isLoaded) observer.observe(this);
  }

  disconnectedCallback() {
    observer.unobserve(this);
  }
});
