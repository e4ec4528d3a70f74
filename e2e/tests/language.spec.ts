// The Spanish translation of the site, and the offer to switch to it.
import { expect, test } from '../pages/fixtures';
import { plainText } from '../pages/lesson';

test('the interface and narration stay in Spanish across pages', { tag: '@core' }, async ({ page, player }) => {
  await player.openHome('?lang=es');
  await expect(page.getByRole('heading', { level: 1 })).toContainText('sistemas distribuidos');
  await expect(page.locator('#lessons').getByText('Raft: elección de líder')).toBeVisible();
  await expect(page.getByRole('link', { name: /^Relojes de Lamport/ })).not.toContainText('En inglés');
  await expect(page.getByRole('link', { name: /^Paxos/ })).toContainText('En inglés');
  await player.openSandbox('raft', '?at=14');
  await expect(page.getByRole('button', { name: 'Reproducir', exact: true })).toBeVisible();
  await expect(page.getByText(/S\d obtiene la mayoría de/).first()).toBeVisible();
  await page.goto('trace/');
  await page.getByRole('button', { name: 'Probar un ejemplo' }).click();
  await expect(page.getByText('8 eventos en 3 máquinas.').first()).toBeVisible();
});

test('the pages that don’t load the app are translated, or say that they aren’t', { tag: '@core' }, async ({ page }) => {
  await page.goto('glossary/?lang=es#heartbeat');
  await expect(page).toHaveTitle('Glosario · Faultline');
  await expect(page.locator(':target dt')).toHaveText('latido heartbeat');
  await expect(page.locator(':target')).toBeInViewport();
  await page.getByRole('searchbox', { name: 'Filtrar términos' }).fill('quorum relajado');
  await expect(page.getByRole('status')).toHaveText('1 resultado');
  await page.getByRole('link', { name: 'Simulador' }).click();
  await expect(page.getByRole('link', { name: /^Enlace no fiable/ })).toBeVisible();
  await page.goto('guide/');
  await expect(page.getByText('Esta página solo está disponible en inglés.')).toBeVisible();
  await page.goto('glossary/?lang=en');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Glossary');
});

test('an untranslated lesson or embed plays in English and says so', async ({ page, player, errors }) => {
  errors.allow(/404/);
  const notice = page.getByText('Esta lección aún no está traducida').first();
  await player.openLesson('paxos', '?lang=es');
  const lesson = await player.fetchLesson('paxos');
  await expect(page.locator('.lesson-step-title')).toHaveText(lesson.steps[0].title);
  await expect(page.locator('.asked .answer')).toHaveText(lesson.steps[0].prediction!.options.map(({ text }) => plainText(text)));
  await expect(notice).toBeInViewport();
  for (const query of ['?lang=es', '?lang=es&show=stage']) {
    await page.goto(`embed/paxos/${query}`);
    await expect(notice).toBeInViewport();
  }
});

test.describe('in a browser that prefers Spanish', () => {
  test.use({ locale: 'es-MX' });

  test('accepting the offer translates the lesson and keeps its step', async ({ page, player }) => {
    const offer = page.getByRole('complementary', { name: 'Idioma' });
    await player.openLesson('idempotency-keys', '?step=3');
    await offer.getByRole('button', { name: 'Sí, en español' }).click();
    await expect(page.getByRole('heading', { name: 'Sin perder nada' })).toBeVisible();
    await expect(page.getByText('aún no está traducida')).toHaveCount(0);
    // The moves refer to nodes that the translation has renamed.
    for (const name of [/\$30$/, /^Vencer Ana$/, / de Ana a Banco/, / de Ana a Banco/]) {
      await page.getByRole('button', { name }).first().press('Enter');
      await player.finishRun();
    }
    await expect(page.getByRole('status', { name: 'Resultado' })).toContainText('dos veces');
    await expect(offer).toHaveCount(0);
  });

  test('the offer skips embeds, and isn’t repeated once declined', async ({ page }) => {
    const offer = page.getByRole('complementary', { name: 'Idioma' });
    /** Opens a page and waits until the offer's module has run. */
    const open = async (path: string) => {
      const [response] = await Promise.all([page.waitForResponse(/language-offer/), page.goto(path)]);
      await page.evaluate((url) => import(url), response.url());
    };
    await open('embed/message-loss/');
    await expect(offer).toHaveCount(0);
    await open('glossary/');
    await offer.getByRole('button', { name: 'No, gracias' }).click();
    await expect(offer).toHaveCount(0);
    await open('sandbox/');
    await expect(page.getByRole('heading', { level: 1 })).toHaveText('Sandbox');
    await expect(offer).toHaveCount(0);
  });
});
