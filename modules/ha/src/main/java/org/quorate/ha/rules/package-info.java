/**
 * HA rules: which nodes a service may run on, and which services stay together or apart.
 *
 * <p>{@link RulesFile} reads and edits {@code ha/rules.cfg}. {@link Compilation#of} drops
 * infeasible rules, adds inferred ones, and produces the {@link CompiledRules} that node selection
 * uses. {@link GroupsFile} and {@link LegacyGroups} do the same for legacy groups. JDK only: no
 * clock, file or thread.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.rules;
