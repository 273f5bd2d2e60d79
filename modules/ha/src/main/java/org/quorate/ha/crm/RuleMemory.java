package org.quorate.ha.crm;

import org.jspecify.annotations.Nullable;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.rules.RulesFile;

/**
 * The most recently compiled rules.
 *
 * @param digest of their source files; null = not known yet, because this master wrote the files in
 *     the round in which it compiled them
 * @param file the rules file at that time
 */
record RuleMemory(@Nullable String digest, RulesFile file, CompiledRules compiled) {}
