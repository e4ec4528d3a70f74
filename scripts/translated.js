// Keeps the app working under a browser's built-in page translation.
//
// The translator replaces each text node with a <font> element, so the app's later updates would go to a
// detached node. This script reattaches the original node, emptied, next to its translation, and removes the
// translation as soon as the app writes to the node again.
if (globalThis.document) {
  // Maps a text node to its <font> and original text, and a <font> back to its text node.
  const translations = new WeakMap();
  const sources = new WeakMap();

  const reattach = (text, font) => {
    translations.set(text, { font, original: text.data });
    sources.set(font, text);
    text.data = '';
    font.after(text);
  };
  const dropTranslation = (text) => {
    translations.get(text)?.font.remove();
    translations.delete(text);
  };
  const onRemoved = (node, neighbors, laterRecords) => {
    const font = neighbors.find((neighbor) => neighbor?.nodeName === 'FONT' && neighbor.isConnected && !sources.has(neighbor));
    if (translations.has(node)) dropTranslation(node);
    else if (font && node.nodeType === Node.TEXT_NODE && !node.isConnected) {
      // If the app has already updated the text, the translation is stale.
      if (laterRecords.some(({ type, target }) => type === 'characterData' && target === node)) font.replaceWith(node);
      else reattach(node, font);
    }
    // The user switched back to the original language.
    const text = sources.get(node);
    if (text?.isConnected && !text.data) text.data = translations.get(text)?.original ?? '';
  };
  const observer = new MutationObserver((records) => {
    records.forEach(({ type, target, addedNodes, removedNodes, previousSibling, nextSibling }, index) => {
      const neighbors = [...addedNodes, previousSibling, nextSibling];
      if (type === 'characterData') target.data && dropTranslation(target);
      else removedNodes.forEach((node) => onRemoved(node, neighbors, records.slice(index + 1)));
    });
    // Discard the mutations made by this callback.
    observer.takeRecords();
  });
  observer.observe(document, { subtree: true, childList: true, characterData: true });
}
