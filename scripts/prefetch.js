// Puts the page that the learner is likely to open next into the browser's cache. The app calls this once it's idle.
if (globalThis.document && top === window && !navigator.connection?.saveData) {
  // Safari ignores <link rel="prefetch">, and no browser follows it to the files that the page needs.
  const download = async (url) => (await fetch(url, { priority: 'low' })).blob();

  globalThis.faultlinePrefetch = async (href) => {
    try {
      const page = document.createElement('template');
      page.innerHTML = (await (await download(href)).text()).split('</head>')[0];
      // All pages have the site's root as their base URL, so an address means the same here as there.
      const address = (element) => new URL(element.getAttribute('href') ?? element.getAttribute('src'), document.baseURI).href;
      const files = [...page.content.querySelectorAll('link[as], link[href$=".css"], script[src]')].map(address);
      await Promise.all(files.filter((url) => performance.getEntriesByName(url).length === 0).map(download));
    } catch {
      // The page fetches whatever is missing when it's opened.
    }
  };
}
