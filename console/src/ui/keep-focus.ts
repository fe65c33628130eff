/** Keeps the focus near its element when that is removed or disabled. A browser drops it to the body. */

const LAYER = '[aria-modal="true"], [role="menu"]';
const CONTROL = 'a, button, input, select, textarea, summary';

interface Spot {
  readonly element: HTMLElement;
  /** Its dialog or menu, or the body. */
  readonly layer: Element;
  /** The element and its ancestors, from the inside out. */
  readonly path: readonly { readonly node: Element; readonly previous: Element | null }[];
}

/** Where the focus last was in the page, and in each dialog or menu above it. */
let spots: readonly Spot[] = [];
/** False after the user has taken the focus away, as with a click on the background. */
let isWanted = false;
/** Has the focus in place of a control. It is not a control itself, so that a second Enter starts nothing. */
let standIn: HTMLElement | undefined;
/** A control that was disabled while it had the focus, such as a button during its request. */
let awaited: HTMLElement | undefined;

const isUsable = (element: Element): boolean =>
  element.isConnected && !element.matches(':disabled, div:empty');

export const isFocusLost = (): boolean =>
  [document.body, standIn].some((one) => one === document.activeElement);

export function keepFocus(): void {
  document.addEventListener('focusin', ({ target }) => target instanceof HTMLElement && remember(target));
  document.addEventListener('focusout', ({ target }) =>
    // Chromium sends this just before it removes the element.
    queueMicrotask(() => {
      if (document.activeElement === document.body && target instanceof Element && isUsable(target)) {
        isWanted = false;
      }
    }),
  );
  new MutationObserver(recover).observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ['disabled'],
  });
}

function remember(element: HTMLElement): void {
  if (element !== standIn) {
    standIn?.removeAttribute('tabindex');
    standIn = undefined;
    awaited = undefined;
  }
  const layer = element.closest(LAYER) ?? document.body;
  const path = [];
  for (let node: Element | null = element; node !== null; node = node.parentElement) {
    path.push({ node, previous: node.previousElementSibling });
  }
  spots = [
    ...spots.filter((spot) => spot.layer !== layer && spot.layer.isConnected),
    { element, layer, path },
  ];
  isWanted = true;
}

function recover(): void {
  const spot = spots.findLast(({ layer }) => layer.isConnected);
  const active = document.activeElement ?? document.body;
  if (!isWanted || spot === undefined) {
    return;
  }
  if (awaited !== undefined && active === standIn) {
    focus(isUsable(awaited) ? awaited : missingInput(spot));
  } else if (active === document.body || !isUsable(active)) {
    moveNear(spot);
  }
}

function moveNear(spot: Spot): void {
  const { element } = spot;
  if (isUsable(element)) {
    focus(element);
  } else if (element.isConnected && element.matches(':disabled')) {
    focus(element.parentElement);
    awaited = element;
  } else {
    focus(missingInput(spot) ?? successorOf(spot));
  }
}

/** The first field that a dialog still needs. */
const missingInput = ({ layer }: Spot): Element | null =>
  layer === document.body ? null : layer.querySelector(':is(input, select):invalid');

/** What took the place of the removed part, or else what came before it, or else what contained it. */
function successorOf({ path }: Spot): Element | null {
  const index = path.findIndex(({ node }) => isUsable(node));
  const parent = path[index]?.node;
  if (!parent?.closest(`main, header, ${LAYER}`)) {
    return document.querySelector('main');
  }
  const previous = path[index - 1]?.previous;
  const next =
    previous?.isConnected === true ? (previous.nextElementSibling ?? previous) : parent.firstElementChild;
  if (next === null || next.matches(`${CONTROL}, [aria-hidden], :empty`) || !next.checkVisibility()) {
    return parent;
  }
  return (next.matches('form') ? next.querySelector(':is(input, select, textarea):enabled') : null) ?? next;
}

function focus(element: Element | null): void {
  if (!(element instanceof HTMLElement)) {
    return;
  }
  if (!element.matches(`${CONTROL}, [tabindex]`)) {
    standIn?.removeAttribute('tabindex');
    standIn = element;
    element.tabIndex = -1;
  }
  element.focus({ preventScroll: true });
}
