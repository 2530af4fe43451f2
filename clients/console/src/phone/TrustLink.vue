<script setup lang="ts">
import { useVoice } from '../voice/store'
import { useSaved } from './saved'
import { words } from './words'

/** Leads to the page that installs the site's certificate, if this browser lacks it. */
const voice = useVoice()
const saved = useSaved()
</script>

<template>
  <p v-if="saved.untrusted || !voice.secure" class="warn" data-testid="trust">
    {{ saved.untrusted ? words.trust.lacking : '' }} <a href="/trust/">{{ words.trust.install }}</a>
  </p>
</template>
