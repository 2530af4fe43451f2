<script setup lang="ts">
import { computed, onUnmounted } from 'vue'
import { clock, day, now } from '../ui/time'
import { follow, secretOf } from './feed'
import { arrange } from './order'
import SituationList from './SituationList.vue'
import { detail, lasted, since, title } from './words'

/** After this time without news the screen says that it has stopped. */
const FROZEN_MS = 8000
/** Titles longer than this get a smaller font. */
const LONG = 10
/** The kinds that carry an exercise's mark. Without one they are real. */
const MARKED = ['alert', 'text', 'incident', 'order', 'warning', 'call']

/**
 * `news`: the latest situation. `heard`: when it arrived. `dark`: why the screen's link is invalid, if it is.
 */
const feed = follow(secretOf(location, localStorage))
onUnmounted(feed.stop)
/** Redraws once a second, however often the clock changes. */
const second = computed(() => Math.floor(now.value / 1000) * 1000)
const board = computed(() => feed.news.value && arrange(feed.news.value))
/** Reading `second` only makes this recompute every second. */
const frozen = computed(() => second.value > 0 && performance.now() - feed.heard.value > FROZEN_MS)
const newsAt = computed(() => (feed.news.value ? clock(feed.news.value.time) : ''))
</script>

<template>
  <div v-if="feed.dark.value" class="dark" role="alert" data-testid="dark">
    <h1>{{ $t(`situation.dark.${feed.dark.value}`) }}</h1>
    <p>{{ $t('situation.dark_help') }}</p>
  </div>
  <div v-else class="screen" :class="{ frozen, exercise: feed.news.value?.exercise }">
    <header :class="frozen ? 'stopped' : board?.verdict.level">
      <div class="site">
        <b>{{ feed.news.value?.site }}</b>
        <span v-if="feed.news.value?.exercise" class="drill">{{ $t('exercise.banner', { name: feed.news.value.exercise }) }}</span>
      </div>
      <h1 v-if="frozen" role="alert" data-testid="frozen">{{ newsAt ? $t('situation.frozen', { at: newsAt }) : $t('situation.frozen_short') }}</h1>
      <h1 v-else-if="board" data-testid="verdict">{{ $t(`situation.verdict.${board.verdict.id}`, { n: board.verdict.n }) }}</h1>
      <time><b>{{ clock(second) }}</b><small>{{ day(second) }} · {{ $t('situation.news', { at: newsAt }) }}</small></time>
    </header>
    <p v-if="feed.news.value?.real_warnings" class="real-warnings" role="alert" data-testid="exercise-real">
      {{ $t('exercise.real_now', { what: feed.news.value.real_warnings.join('；') }) }}
    </p>
    <main v-if="board">
      <section class="urgent" data-testid="urgent">
        <article v-for="(x, i) in board.urgent.shown" :key="x.kind + x.id" :class="[x.kind, x.state, { first: i === 0 }]">
          <b v-if="x.exercise" class="drill tag" data-testid="drill">{{ $t('exercise.tag') }}</b>
          <b v-else-if="feed.news.value?.exercise && MARKED.includes(x.kind)" class="real tag" data-testid="real">
            {{ $t('exercise.real') }}
          </b>
          <div class="what"><h2 :class="{ long: title(x).length > LONG }">{{ title(x) }}</h2><p>{{ detail(x) }}</p></div>
          <div class="clock"><b>{{ lasted(x.since, second) }}</b><small>{{ since(x.since, second) }}</small></div>
        </article>
        <p v-if="board.urgent.more" class="more" data-testid="urgent-more">
          {{ $t('situation.more_of', { what: board.urgent.rest.map(([k, n]) => $t(`situation.count.${k}`, { n })).join('、') }) }}
        </p>
        <div v-if="!board.urgent.shown.length" class="calm">
          <b>✓</b><h2>{{ $t(board.verdict.id === 'well' ? 'situation.verdict.well' : 'situation.no_urgent') }}</h2>
          <p v-if="board.verdict.id === 'well'">{{ $t('situation.well_more') }}</p>
        </div>
      </section>
      <aside>
        <SituationList name="away" :list="board.away" :now="second" />
        <SituationList name="decisions" :list="board.decisions" :now="second" />
        <SituationList name="talking" :list="board.talking" :now="second" :in-exercise="!!feed.news.value?.exercise" />
      </aside>
    </main>
    <p v-else class="calm">{{ $t('situation.loading') }}</p>
  </div>
</template>

<style scoped>
.screen { height: 100vh; display: flex; flex-direction: column; overflow: hidden; }
header {
  display: grid; grid-template-columns: 1fr auto 1fr; align-items: center; gap: 1rem; padding: .4rem 1rem; height: 4.6rem; flex: none; background: var(--panel);
  color: var(--text); border-bottom: .2rem solid var(--line);
}
header.bad { border-color: var(--bad); } header.warn { border-color: var(--wait); } header.good { border-color: var(--talk); }
h1 { font-size: 2.3rem; white-space: nowrap; } .bad h1 { color: var(--bad); } .warn h1 { color: var(--wait); } .good h1 { color: var(--talk); }
.site { min-width: 0; } .site b { display: block; font-size: 1.5rem; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
.drill { background: var(--drill); color: var(--drill-ink); padding: 0 .5rem; font-weight: 700; }
.tag { flex: none; padding: 0 .5rem; font-size: 1.4rem; } .real { background: var(--alarm-ink); color: var(--alarm); }
.real-warnings {
  flex: none; margin: 0; padding: 0 1rem; font-size: 1.4rem; font-weight: 700; background: var(--alarm); color: var(--alarm-ink);
  overflow: hidden; text-overflow: ellipsis; white-space: nowrap;
}
time { text-align: right; line-height: 1.15; white-space: nowrap; } time b { display: block; font-size: 2.3rem; }
time small { font-size: .9rem; color: var(--dim); }
.stopped, .stopped small { background: var(--alarm); color: var(--alarm-ink); }
.stopped h1 { font-size: 1.5rem; text-align: center; white-space: normal; max-width: 27rem; }
.frozen main { opacity: .45; }
main { flex: 1; min-height: 0; display: grid; grid-template-columns: 37.5rem 1fr; gap: .8rem; padding: .7rem 1rem; }
.urgent { display: flex; flex-direction: column; gap: .45rem; min-width: 0; }
article {
  display: flex; align-items: center; gap: 1rem; height: 3.8rem; padding: 0 1rem; border-left: .6rem solid var(--wait); background: var(--wait-bg); flex: none;
  overflow: hidden;
}
article.raised, article.late { border-color: var(--alarm-dim); background: var(--alarm); color: var(--alarm-ink); }
article.confirmed { border-color: var(--talk); background: var(--talk-bg); }
.what { flex: 1; min-width: 0; } h2 { font-size: 1.55rem; } h2, .what p { overflow: hidden; text-overflow: ellipsis; white-space: nowrap; margin: 0; }
.what p { font-size: 1.1rem; }
.clock { text-align: right; white-space: nowrap; line-height: 1.15; } .clock b { display: block; font-size: 1.9rem; } .clock small { font-size: 1rem; }
.first { height: 6.2rem; } .first h2 { font-size: 2.5rem; } .first h2.long { font-size: 1.8rem; } .first .what p { font-size: 1.35rem; }
.first .clock b { font-size: 2.8rem; }
.more { margin: 0; font-size: 1.4rem; font-weight: 600; text-align: center; color: var(--wait); }
.calm { margin: auto; text-align: center; font-size: 1.3rem; color: var(--dim); } .calm b { font-size: 6rem; line-height: 1; color: var(--talk); }
.calm h2 { font-size: 3rem; color: var(--text); } .calm p { max-width: 30rem; }
aside { display: flex; flex-direction: column; gap: .5rem; min-width: 0; }
.dark { height: 100vh; display: grid; place-content: center; text-align: center; gap: 1rem; background: var(--film); color: var(--dim); }
.dark p { font-size: 1.2rem; }
</style>
