// Points the examples at this site so that they work when pasted, adds Copy buttons, and runs the first example.
for (const code of document.querySelectorAll('code')) {
  code.textContent = code.textContent.replaceAll('https://faultline.example/', document.baseURI);
}
const examples = document.querySelectorAll('pre code');
for (const code of examples) {
  const copy = document.createElement('button');
  copy.className = 'btn';
  copy.textContent = 'Copy';
  copy.onclick = async () => {
    getSelection().selectAllChildren(code);
    await navigator.clipboard?.writeText(code.textContent);
    copy.textContent = navigator.clipboard ? 'Copied' : 'Press Ctrl+C';
  };
  code.parentElement.after(copy);
}
examples[0].parentElement.nextSibling.insertAdjacentHTML('afterend', examples[0].textContent);
